//! What a node was like in one minute or one hour, and its bytes on disk.

/// What is measured. The order is that of the bytes on disk: it only grows at its end, with another version of the format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Figure {
    /// Messages that were written.
    Messages,
    /// People with an open connection.
    Online,
    /// How long a sync of the log took on average, in microseconds.
    SyncMicros,
    /// Records that the standby was behind.
    LagRecords,
    /// Bytes of the data disk that nobody can write to any more.
    DiskUsed,
    /// Bytes of the data disk.
    DiskTotal,
    /// Resident memory of the process, in bytes.
    Memory,
    /// Bytes of the log and the applied state.
    Data,
}

/// How many figures there are.
const FIGURES: usize = 8;
/// The bytes of a record: the time, the figures, the minutes, a checksum over all of them.
pub(super) const RECORD_BYTES: usize = 8 + FIGURES * 8 + 4 + 4;
/// What stands for a figure that is not known.
const UNKNOWN: u64 = u64::MAX;

/// The figures of a minute, or of the minutes of an hour together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Record {
    /// When it began, in Unix milliseconds; 0: there is none.
    pub(super) at_ms: u64,
    /// How many minutes it tells of.
    pub(super) minutes: u32,
    figures: [u64; FIGURES],
}

impl Record {
    /// None.
    pub(super) const NONE: Self = Self::new(0, 0);

    /// A record in which nothing is known yet.
    pub(super) const fn new(at_ms: u64, minutes: u32) -> Self {
        Self { at_ms, minutes, figures: [UNKNOWN; FIGURES] }
    }

    /// The same with a figure.
    pub(super) fn with(mut self, figure: Figure, value: Option<u64>) -> Self {
        self.figures[figure as usize] = value.unwrap_or(UNKNOWN);
        self
    }

    /// A figure.
    pub(super) fn get(&self, figure: Figure) -> Option<u64> {
        Some(self.figures[figure as usize]).filter(|value| *value != UNKNOWN)
    }

    /// Whether there is one.
    pub(super) const fn is_some(&self) -> bool {
        self.at_ms != 0
    }

    /// The minutes of an hour that begins at `at_ms` as one record: messages together, all else on average.
    pub(super) fn hour(at_ms: u64, minutes: &[Self]) -> Self {
        let mut hour = Self::new(at_ms, minutes.iter().map(|minute| minute.minutes).sum());
        for (place, figure) in hour.figures.iter_mut().enumerate() {
            let known = minutes.iter().map(|minute| minute.figures[place]).filter(|value| *value != UNKNOWN);
            let (count, sum) = known.fold((0_u128, 0_u128), |(count, sum), value| (count + 1, sum + u128::from(value)));
            let parts = if place == Figure::Messages as usize { count.min(1) } else { count };
            if let Some(value) = sum.checked_div(parts) {
                *figure = u64::try_from(value).unwrap_or(UNKNOWN - 1);
            }
        }
        hour
    }

    /// Its bytes.
    pub(super) fn encode(&self) -> [u8; RECORD_BYTES] {
        let mut bytes = Vec::with_capacity(RECORD_BYTES);
        bytes.extend(self.at_ms.to_le_bytes());
        bytes.extend(self.figures.iter().flat_map(|value| value.to_le_bytes()));
        bytes.extend(self.minutes.to_le_bytes());
        bytes.extend(crc32c::crc32c(&bytes).to_le_bytes());
        let mut record = [0; RECORD_BYTES];
        record.copy_from_slice(&bytes);
        record
    }

    /// Reads one. `None`: there is none, or it is damaged.
    pub(super) fn decode(bytes: &[u8; RECORD_BYTES]) -> Option<Self> {
        let (content, sum) = bytes.split_last_chunk::<4>()?;
        if crc32c::crc32c(content) != u32::from_le_bytes(*sum) {
            return None;
        }
        let (content, minutes) = content.split_last_chunk::<4>()?;
        let (numbers, _) = content.as_chunks::<8>();
        let (at_ms, values) = numbers.split_first()?;
        let mut record = Self::new(u64::from_le_bytes(*at_ms), u32::from_le_bytes(*minutes));
        record.figures.iter_mut().zip(values).for_each(|(figure, value)| *figure = u64::from_le_bytes(*value));
        Some(record).filter(Self::is_some)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn minute(at: u64, messages: Option<u64>, online: Option<u64>) -> Record {
        Record::new(at * 60_000, 1).with(Figure::Messages, messages).with(Figure::Online, online)
    }

    #[test]
    fn a_record_survives_and_a_changed_byte_is_found() {
        let record = minute(5, Some(7), None).with(Figure::Data, Some(u64::MAX - 1));
        let bytes = record.encode();
        assert_eq!(Record::decode(&bytes), Some(record));
        assert_eq!((record.get(Figure::Messages), record.get(Figure::Online)), (Some(7), None));
        for at in 0..RECORD_BYTES {
            let mut torn = bytes;
            torn[at] ^= 0x10;
            assert_eq!(Record::decode(&torn), None, "byte {at}");
        }
        assert_eq!(Record::decode(&[0; RECORD_BYTES]), None, "a place that was never written");
    }

    /// They are on people's disks.
    #[test]
    fn the_bytes_stay_the_same() {
        let bytes = minute(1, Some(2), None).encode();
        assert_eq!(
            (bytes.len(), &bytes[..24]),
            (80, &[[0x60, 0xea, 0, 0, 0, 0, 0, 0], [2, 0, 0, 0, 0, 0, 0, 0], [255; 8]].concat()[..])
        );
        assert_eq!(bytes[72..76], [1, 0, 0, 0]);
    }

    #[test]
    fn an_hour_adds_messages_and_takes_the_mean_of_what_is_known_of_the_rest() {
        let minutes = [minute(60, Some(3), Some(10)), minute(61, Some(4), None), minute(62, None, Some(13))];
        let hour = Record::hour(3_600_000, &minutes);
        assert_eq!((hour.at_ms, hour.minutes), (3_600_000, 3));
        assert_eq!((hour.get(Figure::Messages), hour.get(Figure::Online)), (Some(7), Some(11)));
        assert_eq!(hour.get(Figure::Memory), None);
        let huge = [Record::new(60_000, 1).with(Figure::DiskTotal, Some(u64::MAX - 1)); 60];
        assert_eq!(Record::hour(60_000, &huge).get(Figure::DiskTotal), Some(u64::MAX - 1));
    }
}
