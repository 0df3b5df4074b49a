//! Every setting as it is in force: its value, its default, where the value comes from. Made from the declarations in `sections`, so
//! that none can be forgotten.

use serde::Serialize;
use utoipa::ToSchema;

use super::check::Origins;
use super::{Config, sections};
use crate::ops::redact;

/// What gave a setting its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SettingSource {
    /// Nobody.
    Default,
    /// The configuration file.
    File,
    /// An environment variable.
    Environment,
    /// A flag of the command.
    Flag,
}

/// A setting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = ConfigurationEntry)]
pub struct Setting {
    /// Its section in the file.
    pub section: &'static str,
    /// Its name there.
    pub key: &'static str,
    /// The value in force, as it would stand in the file; empty: it has none.
    pub value: String,
    /// The value when nobody sets it, in the same form.
    pub default: String,
    /// What gave it its value.
    #[schema(inline)]
    pub source: SettingSource,
    /// The file with the line, the variable or the flag; null for a default.
    #[schema(required = true)]
    pub source_name: Option<String>,
    /// What it is for.
    pub docs: String,
    /// The environment variable that sets it.
    pub variable: String,
}

/// All settings, in the order of the example file.
pub(super) fn explain(config: &Config, origins: &Origins) -> Vec<Setting> {
    // Numbers and texts always have a form in TOML; a table without one would only leave the values empty.
    let table = |config: &Config| toml::Table::try_from(config).unwrap_or_default();
    let (now, defaults) = (table(config), table(&Config::default()));
    let value = |table: &toml::Table, section: &str, key: &str| {
        let value = table.get(section).and_then(|section| section.get(key));
        // No setting is a secret, but the command line of a hook may hold one.
        value.map(|value| redact::text(&value.to_string()).into_owned()).unwrap_or_default()
    };
    let mut settings = Vec::new();
    for section in sections() {
        for field in section.fields {
            let (source, source_name) = origins.of(section.name, field.name);
            settings.push(Setting {
                section: section.name,
                key: field.name,
                value: value(&now, section.name, field.name),
                default: value(&defaults, section.name, field.name),
                source,
                source_name,
                docs: field.docs.iter().map(|line| line.trim()).collect::<Vec<_>>().join(" "),
                variable: format!("HOLDFAST_{}_{}", section.name, field.name).to_uppercase(),
            });
        }
    }
    settings
}

#[cfg(test)]
mod tests {
    use super::super::load::{FlagSettings, Sources, load};
    use super::*;

    #[test]
    fn every_setting_says_where_its_value_comes_from() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("holdfast.toml");
        let text = "[server]\nlisten = \"10.0.0.1:1\"\n\n[logging]\nlevel = \"info\"\nfiles_max = 3\n\
                    [pair]\non_active = \"/bin/move --token abc\"\n";
        std::fs::write(&path, text).unwrap();
        let loaded = load(&Sources {
            named_file: Some(&path),
            environment: vec![("HOLDFAST_LOGGING_FILES_MAX".to_owned(), "5".to_owned())],
            flags: FlagSettings { listen: Some("10.0.0.3:3".to_owned()), ..FlagSettings::default() },
            ..Sources::default()
        })
        .unwrap();
        let of = |section: &str, key: &str| {
            let mut all = loaded.settings.iter();
            all.find(|setting| (setting.section, setting.key) == (section, key)).unwrap().clone()
        };
        let shown = path.display().to_string();
        assert_eq!(loaded.file.as_ref(), Some(&shown));
        let listen = of("server", "listen");
        assert_eq!((&*listen.value, &*listen.default), ("\"10.0.0.3:3\"", "\"0.0.0.0:8443\""));
        assert_eq!((listen.source, listen.source_name.as_deref()), (SettingSource::Flag, Some("--listen")));
        assert!(listen.docs.starts_with("Address and port to listen on."), "{}", listen.docs);
        let files = of("logging", "files_max");
        assert_eq!((&*files.value, files.source), ("5", SettingSource::Environment));
        assert_eq!(files.source_name.as_ref(), Some(&files.variable));
        // Also where the file says what nobody needs to say.
        let level = of("logging", "level");
        assert_eq!((level.source, level.source_name), (SettingSource::File, Some(format!("{shown}:5"))));
        assert_eq!(of("pair", "on_active").value, "\"/bin/move --token [removed]\"");
        let url = of("server", "public_url");
        assert_eq!((&*url.value, &*url.default, url.source), ("", "", SettingSource::Default));
        let declared: usize = sections().iter().map(|section| section.fields.len()).sum();
        assert_eq!(loaded.settings.len(), declared);
    }
}
