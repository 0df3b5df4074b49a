//! The two languages of the screens. What the console in the browser says of the server's state is said here in the same words.

use std::sync::LazyLock;

use serde_json::Value;

/// A language of the screens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Language {
    /// English.
    English,
    /// 简体中文
    Chinese,
}

/// The texts of the browser's page Overview.
static OVERVIEW: LazyLock<[Value; 2]> = LazyLock::new(|| {
    let english = include_str!("../../../../web-ui/src/i18n/locales/en.overview.json");
    let chinese = include_str!("../../../../web-ui/src/i18n/locales/zh-CN.overview.json");
    [english, chinese].map(|text| serde_json::from_str(text).unwrap_or_default())
});

impl Language {
    /// The language of a name such as `zh-CN`, `zh_CN.UTF-8` or `en`.
    pub(crate) fn of(name: &str) -> Self {
        if name.to_ascii_lowercase().starts_with("zh") { Self::Chinese } else { Self::English }
    }

    /// Its name in the answers file.
    pub(crate) fn name(self) -> &'static str {
        self.t("en", "zh-CN")
    }

    /// The text in this language.
    pub(crate) fn t(self, english: &'static str, chinese: &'static str) -> &'static str {
        match self {
            Self::English => english,
            Self::Chinese => chinese,
        }
    }

    /// A text of the page Overview, by its place in there: `finding/disk_full/title`.
    pub(super) fn of_overview(self, place: &str) -> Option<&'static str> {
        let [english, chinese] = &*OVERVIEW;
        let texts = if self == Self::English { english } else { chinese };
        texts.pointer(&format!("/overview/{place}"))?.as_str()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_words_of_the_browser_are_found() {
        for language in [Language::English, Language::Chinese] {
            for place in ["protection/alone/name", "protection/automatic/name", "finding/disk_full/title"] {
                assert!(language.of_overview(place).is_some(), "{place}");
            }
        }
        assert_eq!(Language::of("zh_CN.UTF-8"), Language::Chinese);
        assert_eq!(Language::of("C"), Language::English);
    }
}
