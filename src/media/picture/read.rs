//! Unpacks the first picture of a file. Must ask what a file says of its size before it takes memory for it.

use std::io::{BufRead, Seek, SeekFrom};

use image::codecs::{bmp::BmpDecoder, gif::GifDecoder, jpeg::JpegDecoder, tiff::TiffDecoder, webp::WebPDecoder};
use image::metadata::Orientation;
use image::{ImageDecoder, imageops};

use super::colours::to_srgb;
use super::long::{Reduced, Reducers, TOP_WIDTH, is_long};
use super::{Picture, PreviewSize, Unfit};
use crate::limits;

/// A picture before it is turned.
struct Raw {
    points: Reduced,
    size: (u32, u32),
    orientation: Orientation,
    profile: Option<Vec<u8>>,
    is_exact: bool,
}

/// The first picture of a file of this type. `None`: there is nothing here that unpacks such files.
pub(crate) fn read(file: &mut (impl BufRead + Seek), media_type: &str) -> Option<Result<Picture, Unfit>> {
    let raw = match media_type {
        "image/jpeg" => jpeg(file),
        "image/png" => png(file),
        "image/webp" => webp(file),
        "image/gif" => GifDecoder::new(file).map_err(Unfit::damaged).and_then(|decoder| whole(decoder, true)),
        "image/bmp" => BmpDecoder::new(file).map_err(Unfit::damaged).and_then(|decoder| whole(decoder, true)),
        "image/tiff" => TiffDecoder::new(file).map_err(Unfit::damaged).and_then(|decoder| whole(decoder, true)),
        _ => return None,
    };
    Some(raw.map(upright))
}

fn upright(raw: Raw) -> Picture {
    let (width, height) = raw.size;
    let turned = matches!(
        raw.orientation,
        Orientation::Rotate90 | Orientation::Rotate270 | Orientation::Rotate90FlipH | Orientation::Rotate270FlipH
    );
    let Reduced { points, top } = raw.points;
    let mut top = top.filter(|_| raw.orientation == Orientation::NoTransforms);
    let mut points = match raw.orientation {
        Orientation::NoTransforms => points,
        Orientation::Rotate90 => imageops::rotate90(&points),
        Orientation::Rotate180 => imageops::rotate180(&points),
        Orientation::Rotate270 => imageops::rotate270(&points),
        Orientation::FlipHorizontal => imageops::flip_horizontal(&points),
        Orientation::FlipVertical => imageops::flip_vertical(&points),
        Orientation::Rotate90FlipH => imageops::flip_horizontal(&imageops::rotate90(&points)),
        Orientation::Rotate270FlipH => imageops::flip_horizontal(&imageops::rotate270(&points)),
    };
    if let Some(profile) = raw.profile {
        top.iter_mut().chain([&mut points]).for_each(|image| to_srgb(image, &profile));
    }
    let (width, height) = if turned { (height, width) } else { (width, height) };
    Picture { points, top, width, height, is_exact: raw.is_exact }
}

/// Refuses a picture for its size.
fn check((width, height): (u32, u32)) -> Result<u64, Unfit> {
    let points = u64::from(width) * u64::from(height);
    if points == 0 || points > limits::PICTURE_POINTS_MAX { Err(Unfit::Size) } else { Ok(points) }
}

/// Unpacks a picture in one piece.
fn whole(mut decoder: impl ImageDecoder, is_exact: bool) -> Result<Raw, Unfit> {
    let size = decoder.dimensions();
    check(size)?;
    let length = decoder.total_bytes();
    if length > limits::PICTURE_BYTES_MAX {
        return Err(Unfit::Size);
    }
    let orientation = decoder.orientation().unwrap_or(Orientation::NoTransforms);
    let profile = decoder.icc_profile().ok().flatten();
    let channels = usize::from(decoder.color_type().channel_count());
    let sample_bytes = usize::from(decoder.color_type().bytes_per_pixel()) / channels;
    let mut bytes = vec![0; length as usize];
    decoder.read_image(&mut bytes).map_err(Unfit::damaged)?;
    let bytes = match sample_bytes {
        1 => bytes,
        2 => bytes.as_chunks::<2>().0.iter().map(|sample| (u16::from_ne_bytes(*sample) >> 8) as u8).collect(),
        _ => return Err(Unfit::damaged("its samples are floating-point numbers")),
    };
    let points = reduced(&bytes, size, channels)?;
    Ok(Raw { points, size, orientation, profile, is_exact })
}

fn reduced(bytes: &[u8], size: (u32, u32), channels: usize) -> Result<Reduced, Unfit> {
    let mut reducer = Reducers::new(size, channels);
    bytes.chunks_exact(size.0 as usize * channels).for_each(|row| reducer.push(row));
    reducer.finish().ok_or(Unfit::Size)
}

fn webp(file: &mut (impl BufRead + Seek)) -> Result<Raw, Unfit> {
    let mut head = [0; 16];
    file.read_exact(&mut head)?;
    file.rewind()?;
    let decoder = WebPDecoder::new(file).map_err(Unfit::damaged)?;
    // Beside the lossy kind there is one that is exact, and a container for both: most of what is in that is lossy.
    whole(decoder, head.ends_with(b"VP8L"))
}

fn jpeg(file: &mut (impl BufRead + Seek)) -> Result<Raw, Unfit> {
    if file.seek(SeekFrom::End(0))? > limits::PICTURE_FILE_BYTES_MAX {
        return Err(Unfit::Size);
    }
    file.rewind()?;
    let mut decoder = JpegDecoder::new(&mut *file).map_err(Unfit::damaged)?;
    let size = decoder.dimensions();
    if check(size)? <= limits::PICTURE_WHOLE_POINTS_MAX {
        return whole(decoder, false);
    }
    let orientation = decoder.orientation().unwrap_or(Orientation::NoTransforms);
    let profile = decoder.icc_profile().ok().flatten();
    drop(decoder);
    file.rewind()?;
    let points = large_jpeg(file, size)?;
    Ok(Raw { points, size, orientation, profile, is_exact: false })
}

/// Unpacks a JPEG at a half, a quarter or an eighth of its size, which its blocks allow without the points in between.
fn large_jpeg(file: &mut impl BufRead, size: (u32, u32)) -> Result<Reduced, Unfit> {
    let mut decoder = jpeg_decoder::Decoder::new(file);
    decoder.set_max_decoding_buffer_size(limits::PICTURE_BYTES_MAX as usize);
    let side = PreviewSize::Large.points() as u16;
    let least = if is_long(size) { (TOP_WIDTH as u16, u16::MAX) } else { (side, side) };
    let (width, height) = decoder.scale(least.0, least.1).map_err(Unfit::damaged)?;
    let mut bytes = decoder.decode().map_err(Unfit::damaged)?;
    let channels = match decoder.info().map(|info| info.pixel_format) {
        Some(jpeg_decoder::PixelFormat::L8) => 1,
        Some(jpeg_decoder::PixelFormat::RGB24) => 3,
        Some(jpeg_decoder::PixelFormat::CMYK32) => {
            from_inks(&mut bytes);
            4
        }
        _ => return Err(Unfit::Damaged("it has 16 bits for a colour".to_owned())),
    };
    reduced(&bytes, (u32::from(width), u32::from(height)), channels)
}

/// Cyan, magenta, yellow and black ink as the colours that are left of white.
fn from_inks(bytes: &mut [u8]) {
    for point in bytes.as_chunks_mut::<4>().0 {
        let light = |ink: u8, black: u8| ((255 - u32::from(ink)) * (255 - u32::from(black)) / 255) as u8;
        let [cyan, magenta, yellow, black] = *point;
        *point = [light(cyan, black), light(magenta, black), light(yellow, black), u8::MAX];
    }
}

/// Unpacks a PNG row by row; those that are stored in seven passes in one piece.
fn png(file: &mut (impl BufRead + Seek)) -> Result<Raw, Unfit> {
    let mut decoder = png::Decoder::new_with_limits(file, png::Limits { bytes: limits::PICTURE_BYTES_MAX as usize });
    decoder.set_transformations(png::Transformations::normalize_to_color8());
    decoder.set_ignore_text_chunk(true);
    let mut reader = decoder.read_info().map_err(Unfit::damaged)?;
    let (size, channels) = (reader.info().size(), reader.output_color_type().0.samples());
    check(size)?;
    let mut reducer = Reducers::new(size, channels);
    if reader.info().interlaced {
        let length = reader.output_buffer_size().filter(|length| *length as u64 <= limits::PICTURE_BYTES_MAX);
        let mut bytes = vec![0; length.ok_or(Unfit::Size)?];
        reader.next_frame(&mut bytes).map_err(Unfit::damaged)?;
        bytes.chunks_exact(size.0 as usize * channels).for_each(|row| reducer.push(row));
    } else {
        for _ in 0..size.1 {
            let row = reader.next_row().map_err(Unfit::damaged)?;
            reducer.push(row.ok_or_else(|| Unfit::damaged("rows are missing"))?.data());
        }
    }
    let info = reader.info();
    let orientation = info.exif_metadata.as_deref().and_then(Orientation::from_exif_chunk);
    let profile = info.icc_profile.as_deref().map(<[u8]>::to_vec);
    let points = reducer.finish().ok_or(Unfit::Size)?;
    Ok(Raw { points, size, orientation: orientation.unwrap_or(Orientation::NoTransforms), profile, is_exact: true })
}
