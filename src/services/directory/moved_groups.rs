//! Recognises a group by its ID after it was moved or renamed, which changes the distinguished name that the settings have. Pure.
//!
//! Must never go by a name: whoever can create a group could then inherit another's role.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use bytes::Bytes;
use holdfast_core::rows::DirectorySettings;

use super::dn;
use super::ldap::Group;

/// The IDs that the groups named in the settings had when this node last saw them, by their names as they are compared.
#[derive(Default)]
pub(super) struct GroupIds(HashMap<String, Bytes>);

impl GroupIds {
    /// Takes in the groups of a reading. Returns the settings with the new names, if a group that they name has moved.
    pub(super) fn update(
        &mut self,
        settings: &DirectorySettings,
        groups: &BTreeMap<Arc<str>, Group>,
    ) -> Option<DirectorySettings> {
        let (before, mut new) = (std::mem::take(&mut self.0), settings.clone());
        for name in new.groups.iter_mut().map(|rule| &mut rule.group).chain([&mut new.sign_in_group]) {
            let key = dn::form(name);
            let present = groups.get(key.as_str());
            let Some(id) = present.map(|group| &group.id).or(before.get(&key)).filter(|id| !id.is_empty()) else {
                continue;
            };
            if present.is_none()
                && let [moved] = groups.values().filter(|group| group.id == *id).collect::<Vec<_>>()[..]
            {
                name.clone_from(&moved.dn);
                self.0.insert(dn::form(name), id.clone());
            }
            self.0.insert(key, id.clone());
        }
        (new != *settings).then_some(new)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_group_is_followed_by_its_id_and_never_by_its_name() {
        let settings = DirectorySettings { sign_in_group: "CN=staff,ou=a".to_owned(), ..DirectorySettings::default() };
        let mut known = GroupIds::default();
        let mut read = |dn: &str, id: &'static str| {
            let group = Group { dn: dn.to_owned(), name: "staff".to_owned(), id: id.into() };
            known.update(&settings, &[(dn::form(dn).into(), group)].into()).map(|new| new.sign_in_group)
        };
        assert_eq!(read("cn=staff,ou=b", "1"), None, "it was never seen");
        assert_eq!(read("cn=staff,ou=a", "1"), None);
        assert_eq!(read("cn=staff,ou=b", "2"), None, "another group of the same name");
        assert_eq!(read("cn=All Staff,ou=b", "1").as_deref(), Some("cn=All Staff,ou=b"));
    }
}
