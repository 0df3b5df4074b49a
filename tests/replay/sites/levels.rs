//! A site that is held at a release's level stores no newer row, whatever an updated site sends.

use holdfast::core::command::{Actor, rules_at};
use holdfast::core::sites::commands::Action;
use holdfast::core::sites::name::Kind;
use holdfast::core::sites::profile::{self, Profile};

use super::traps::{pass, three_under};
use super::world::settle;
use crate::replay::Random;
use crate::replay::levels::{RELEASES, is_given_at};

#[test]
fn a_held_site_keeps_its_format() {
    for (level, format) in RELEASES.into_iter().filter(|(level, _)| *level >= 5) {
        let (mut sites, mia, general) = three_under(rules_at(level), true);
        let (mut crowd, mut random) = (sites[0].node.crowd.clone(), Random(1));
        sites[1].upgrade();
        let profile = Profile { annexes: true, archives: true, archives_private: true, ..Profile::default() };
        sites[1].ok(Actor::system(), profile::action(Kind::SiteProfile, 0, &profile));
        for step in 0..1_500 {
            let site = &mut sites[step % 2];
            for envelope in crowd.commands(random.step(), &site.node.view).into_iter().take(5) {
                let command = envelope.command.filter(|command| step % 2 == 1 || is_given_at(command, level));
                command
                    .into_iter()
                    .for_each(|command| crowd.learn(&site.run(envelope.actor.clone().unwrap(), command)));
                site.run(Actor::operator(), Action::Resume(true));
            }
            if step == 10 {
                site.zone("all", 0b011, &[mia, general]);
            }
            pass(&mut sites, 10);
            if step % 100 == 99 {
                settle(&mut sites, &[(0, 1)]);
                assert_eq!(sites[0].node.view.iter().find(|(key, _)| key.since() > format), None, "level {level}");
            }
        }
    }
}
