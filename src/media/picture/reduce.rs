//! Makes a picture smaller while its rows come in, by a whole number: each square of points becomes its average. What is left to do is
//! less than half, for a better filter. Must never need more memory than its result and one row.

use image::RgbaImage;

/// Takes rows of a picture, and gives it at least `side` points on its longer side, if it has as many.
pub(super) struct Reducer {
    /// Points of a row that comes in, and bytes of a point: grey, grey and how much is seen, colours, colours and how much is seen.
    width: usize,
    channels: usize,
    /// How many points on each side become one.
    factor: usize,
    size: (u32, u32),
    /// For each point of the next row: red, green, blue, each by how much is seen of it, and how much is seen.
    sums: Vec<[u64; 4]>,
    rows: usize,
    points: Vec<u8>,
}

impl Reducer {
    /// For a picture of this size, whose points have this many bytes.
    pub(super) fn new((width, height): (u32, u32), channels: usize, side: u32) -> Self {
        let factor = (width.max(height) / side).max(1);
        let size = (width.div_ceil(factor), height.div_ceil(factor));
        Self {
            width: width as usize,
            channels,
            factor: factor as usize,
            size,
            sums: vec![[0; 4]; size.0 as usize],
            rows: 0,
            points: Vec::with_capacity(size.0 as usize * size.1 as usize * 4),
        }
    }

    /// Takes in the next row.
    pub(super) fn push(&mut self, row: &[u8]) {
        let points = row.chunks_exact(self.channels).take(self.width).map(colours);
        if self.factor == 1 {
            self.points.extend(points.flatten());
            return;
        }
        let mut left = self.factor;
        let mut sums = self.sums.iter_mut();
        let mut sum = sums.next();
        for [red, green, blue, seen] in points {
            if left == 0 {
                (left, sum) = (self.factor, sums.next());
            }
            left -= 1;
            let Some(sum) = &mut sum else { break };
            let seen = u64::from(seen);
            sum[0] += u64::from(red) * seen;
            sum[1] += u64::from(green) * seen;
            sum[2] += u64::from(blue) * seen;
            sum[3] += seen;
        }
        self.rows += 1;
        if self.rows == self.factor {
            self.finish_row();
        }
    }

    fn finish_row(&mut self) {
        let rows = std::mem::take(&mut self.rows);
        for (at, sum) in self.sums.iter_mut().enumerate() {
            let columns = self.factor.min(self.width - at * self.factor);
            let count = (rows * columns) as u64;
            let [red, green, blue, seen] = std::mem::take(sum);
            let rounded = |sum: u64, by: u64| (sum + by / 2).checked_div(by).unwrap_or(0) as u8;
            self.points.extend([red, green, blue].map(|sum| rounded(sum, seen)));
            self.points.push(rounded(seen, count));
        }
    }

    /// The whole picture; none when rows are missing.
    pub(super) fn finish(mut self) -> Option<RgbaImage> {
        if self.rows > 0 {
            self.finish_row();
        }
        RgbaImage::from_raw(self.size.0, self.size.1, self.points)
    }
}

/// Red, green, blue, and how much is seen.
fn colours(point: &[u8]) -> [u8; 4] {
    match *point {
        [grey] => [grey, grey, grey, u8::MAX],
        [grey, seen] => [grey, grey, grey, seen],
        [red, green, blue] => [red, green, blue, u8::MAX],
        [red, green, blue, seen] => [red, green, blue, seen],
        _ => [0; 4],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_square_becomes_its_average() {
        let mut reducer = Reducer::new((5, 3), 1, 2);
        for row in [[0, 100, 10, 10, 7], [100, 200, 10, 10, 9], [50, 70, 0, 255, 1]] {
            reducer.push(&row);
        }
        let picture = reducer.finish().unwrap();
        assert_eq!(picture.dimensions(), (3, 2));
        let greys: Vec<u8> = picture.pixels().map(|point| point.0[0]).collect();
        assert_eq!(greys, [100, 10, 8, 60, 128, 1]);
        assert!(picture.pixels().all(|point| point.0[3] == 255));
    }

    #[test]
    fn what_is_not_seen_gives_no_colour() {
        let mut reducer = Reducer::new((2, 1), 4, 1);
        reducer.push(&[255, 0, 0, 255, 0, 255, 0, 0]);
        assert_eq!(reducer.finish().unwrap().into_raw(), [255, 0, 0, 128]);
    }

    #[test]
    fn a_picture_that_breaks_off_is_none() {
        let mut reducer = Reducer::new((4, 4), 3, 4);
        reducer.push(&[0; 12]);
        assert!(reducer.finish().is_none());
    }
}
