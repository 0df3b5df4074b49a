//! Truncating an open log: at every record, and interrupted at every step.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::cut::{Stopping, check_goes_on, others};
use super::*;

#[test]
fn an_open_log_is_truncated_at_any_record_and_goes_on() {
    let dir = tempfile::tempdir().unwrap();
    let all = fill(dir.path(), 30);
    let positions = positions(&all);
    for index in 0..=all.len() {
        let image = copy_dir(dir.path());
        let (mut writer, _) = open(image.path());
        let reader = writer.reader();
        writer.truncate_after(index as u64).unwrap();
        assert_eq!((writer.position(), read_all(&reader)), (positions[index], all[..index].to_vec()));
        check_goes_on(copy_dir(image.path()).path(), &all[..index], positions[index]);
        let tail = others(index as u64 + 1, 40);
        tail.chunks(3).for_each(|batch| drop(writer.append(batch).unwrap()));
        assert_eq!(read_all(&reader), [&all[..index], &tail].concat());
        drop(writer);
        assert!(verified(image.path()).is_clean(), "after {index}");
    }
}

#[test]
fn an_interrupted_truncation_is_either_completed_or_has_not_happened() {
    let dir = tempfile::tempdir().unwrap();
    let all = fill(dir.path(), 30);
    let (positions, mut images) = (positions(&all), [0, 0]);
    for index in (0..all.len()).step_by(7) {
        for steps in 0.. {
            let (image, disk) = (copy_dir(dir.path()), Arc::new(Stopping::after(u64::MAX)));
            let (mut writer, _) =
                LogWriter::open_on(options(image.path()), LogPosition::default(), Box::new(disk.clone())).unwrap();
            disk.left.store(steps, Ordering::SeqCst);
            if writer.truncate_after(index as u64).is_ok() {
                break;
            }
            drop(writer);
            // A machine without power may also have forgotten the last change to the directory.
            let without_power = copy_dir(image.path());
            disk.forget_in(without_power.path());
            for image in [image, without_power] {
                let end = open(image.path()).0.last_index() as usize;
                assert!(end == index || end == all.len(), "step {steps} of the truncation after {index} leaves {end}");
                images[usize::from(end == index)] += 1;
                check_goes_on(image.path(), &all[..end], positions[end]);
            }
        }
    }
    assert!(images.iter().all(|count| *count > 20), "{images:?}");
}
