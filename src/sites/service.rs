//! Runs the links on the leading node, and the upkeep of a site. All that matters is in the log, so the next leader just starts again.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use holdfast_base::blobs::BlobHash;
use holdfast_base::clock::now_ms;
use holdfast_base::ops::tasks::reap;
use holdfast_core::sites::commands::{Action, NoteFault};
use holdfast_core::sites::row::Link;
use holdfast_core::sites::{self, journal};
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::direct::{self, Listener};
use crate::limits::{FILE_RETRY, INDEX_ROWS, TICK, TIDY_EVERY};
use crate::{Result, Sites, broker, folder, random};

/// The tasks of the links. Dropping a `JoinSet` ends its tasks.
#[derive(Default)]
struct Running {
    links: BTreeMap<u32, (Link, JoinSet<()>)>,
    listener: Arc<Listener>,
    listening: JoinSet<()>,
}

impl Sites {
    /// Runs until it is dropped. `listen` is opened only while there is a direct link.
    pub async fn run(self, listen: String) {
        while !sites::own(self.view()).is_ok_and(|site| site.is_some()) {
            sleep(TICK).await;
        }
        let links = async {
            let mut running = Running::default();
            loop {
                // A state that cannot be read stops the node by itself.
                drop(self.follow_links(&mut running, &listen));
                sleep(TICK).await;
            }
        };
        let replacements = Box::pin(self.follow_replacements());
        tokio::join!(links, replacements, Box::pin(self.keep_journal()), Box::pin(self.keep_files()));
    }

    fn follow_links(&self, running: &mut Running, listen: &str) -> Result<()> {
        running.links.values_mut().map(|(_, tasks)| tasks).chain([&mut running.listening]).for_each(reap);
        let (mut wanted, mut listens) = (BTreeMap::new(), false);
        let site = self.own()?;
        for peer in sites::numbers(site.known).filter(|_| self.node.leads() && !site.paused) {
            let link = sites::peer(self.view(), peer)?.link.clone();
            // Also for a removed site, which learns of its removal when it dials.
            listens |= link.as_ref().is_some_and(|link| link.direct);
            wanted.extend(link.filter(|_| self.open_to(peer).is_ok()).map(|link| (peer, link)));
        }
        for (peer, _) in running.links.extract_if(.., |peer, (link, _)| wanted.get(peer) != Some(link)) {
            self.shared.health.forget(peer);
        }
        if running.links.is_empty() {
            self.shared.run.store(random()?, Ordering::Relaxed);
        }
        for (peer, link) in wanted {
            self.shared.health.check_silence(peer, &link, Instant::now());
            running.links.entry(peer).or_insert_with(|| {
                let mut task = JoinSet::new();
                task.spawn(self.clone().announce_replacement(peer, link.clone()));
                if link.direct {
                    task.spawn(direct::run(self.clone(), peer, link.addresses.clone(), Arc::clone(&running.listener)));
                } else if let Some(settings) = &link.broker {
                    task.spawn(broker::run(self.clone(), peer, settings.clone()));
                } else if !link.folder.is_empty() {
                    task.spawn(folder::run(self.clone(), peer, link.clone()));
                }
                (link, task)
            });
        }
        if !listens {
            running.listening = JoinSet::new();
        } else if running.listening.is_empty() {
            running.listening.spawn(Arc::clone(&running.listener).run(self.clone(), listen.to_owned()));
        }
        Ok(())
    }

    async fn keep_journal(&self) {
        let mut trim_due = Instant::now();
        loop {
            // What the log does not take now is tried again.
            if self.node.leads()
                && self.index().await.and(self.note_faults().await).is_ok()
                && Instant::now() >= trim_due
                && !self.trim().await.unwrap_or(false)
            {
                trim_due = Instant::now() + TIDY_EVERY;
            }
            sleep(TICK).await;
        }
    }

    async fn index(&self) -> Result<()> {
        while self.own()?.indexing {
            self.propose(Action::Index(INDEX_ROWS)).await?;
        }
        while sites::upgrade::is_due(self.view(), &self.own()?)? {
            self.propose(Action::Upgrade(())).await?;
        }
        Ok(())
    }

    /// Removes some old journal rows. Returns whether more may be waiting.
    async fn trim(&self) -> Result<bool> {
        let expired = self.blocking(|this| {
            let before_ms = now_ms() - now_ms() % TIDY_EVERY.as_millis() as u64;
            Ok(journal::expired(this.view(), &this.own()?, before_ms)?)
        });
        let Some(last) = expired.await? else { return Ok(false) };
        self.propose(Action::Trim(last)).await.map(|()| true)
    }

    async fn note_faults(&self) -> Result<()> {
        for site in sites::numbers(self.own()?.peers()) {
            let fault = self.shared.health.worst(site);
            if fault != sites::peer(self.view(), site)?.fault {
                self.propose(Action::NoteFault(NoteFault { site, fault: fault.clone() })).await?;
                let site = self.name_of(site);
                match fault {
                    Some(fault) => {
                        tracing::warn!(site, code = fault.code, cause = fault.text, "the link to a site has a fault")
                    }
                    None => tracing::info!(site, "the fault of the link to a site has ended"),
                }
            }
        }
        Ok(())
    }

    async fn keep_files(&self) {
        let (mut next, mut tidy_due) = (BlobHash([0; 32]), Instant::now());
        loop {
            if self.node.serves() {
                next = self.accept_present_files(next).await.unwrap_or(next);
            }
            if Instant::now() >= tidy_due {
                drop(self.blocking(Self::remove_abandoned_parts).await);
                tidy_due = Instant::now() + TIDY_EVERY;
            }
            sleep(FILE_RETRY).await;
        }
    }
}
