//! Previews: the right way up, in the right colours, with nothing in them but the picture.

use holdfast::media::{Kind, Looked, Preview, PreviewSize};
use image::{ImageDecoder as _, ImageReader, RgbaImage};

use super::{Desk, SECRET, has};

const RED: [u8; 3] = [255, 0, 0];
const GREEN: [u8; 3] = [0, 255, 0];
const BLUE: [u8; 3] = [0, 0, 255];
const WHITE: [u8; 3] = [255; 3];

fn preview(looked: &Looked, size: PreviewSize) -> &Preview {
    looked.previews.iter().find(|preview| preview.size == size).unwrap()
}

fn opened(preview: &Preview) -> RgbaImage {
    let picture =
        ImageReader::open(&preview.path).unwrap().with_guessed_format().unwrap().decode().unwrap().into_rgba8();
    assert_eq!(picture.dimensions(), (preview.width, preview.height));
    picture
}

#[track_caller]
fn assert_colour(picture: &RgbaImage, (x, y): (u32, u32), expected: [u8; 3]) {
    let [found @ .., seen] = picture.get_pixel(x, y).0;
    let near = found.iter().zip(expected).all(|(found, expected)| found.abs_diff(expected) <= 14);
    assert!(near && seen == 255, "at {x},{y}: {found:?} and {seen}, expected {expected:?}");
}

/// Red and green above, blue and white below.
#[track_caller]
fn assert_quarters(picture: &RgbaImage) {
    let (right, below) = (picture.width() * 3 / 4, picture.height() * 3 / 4);
    let (left, above) = (picture.width() / 4, picture.height() / 4);
    for (place, colour) in
        [((left, above), RED), ((right, above), GREEN), ((left, below), BLUE), ((right, below), WHITE)]
    {
        assert_colour(picture, place, colour);
    }
}

#[tokio::test]
async fn every_way_to_hold_a_camera_gives_the_same_preview() {
    let desk = Desk::new();
    let names = (1..=8).map(|way| format!("held-{way}.jpg")).chain(["held.png".to_owned(), "held.webp".to_owned()]);
    for name in names {
        let looked = desk.stored(&name).await;
        assert_eq!((looked.file_type.kind, looked.size), (Kind::Picture, Some((48, 32))), "{name}");
        let small = preview(&looked, PreviewSize::Small);
        assert_eq!((small.width, small.height), (48, 32), "{name}: never larger than the picture");
        assert_quarters(&opened(small));
        let square = opened(preview(&looked, PreviewSize::Square));
        assert_eq!(square.dimensions(), (96, 96));
        assert_quarters(&square);
        assert!(looked.placeholder.as_ref().is_some_and(|hash| (5..=30).contains(&hash.len())), "{name}");
        for preview in &looked.previews {
            let file = std::fs::read(&preview.path).unwrap();
            assert!(
                !has(&file, SECRET) && !has(&file, b"Exif") && !has(&file, b"EXIF") && !has(&file, b"xmp"),
                "{name}"
            );
        }
    }
}

#[tokio::test]
async fn depth_palettes_inks_and_passes_keep_their_colours() {
    let desk = Desk::new();
    for (name, colour) in [("grey-16.png", [128; 3]), ("cyan.jpg", [0, 255, 255])] {
        let looked = desk.stored(name).await;
        let small = opened(preview(&looked, PreviewSize::Small));
        assert_eq!(small.dimensions(), (40, 30));
        assert_colour(&small, (20, 15), colour);
    }
    let looked = desk.stored("interlaced.png").await;
    assert_quarters(&opened(preview(&looked, PreviewSize::Small)));
    let looked = desk.stored("palette.png").await;
    let small = opened(preview(&looked, PreviewSize::Small));
    assert_eq!(small.get_pixel(5, 5).0[3], 0, "what is transparent stays so");
    assert_colour(&small, (40, 5), GREEN);
}

#[tokio::test]
async fn an_animation_shows_its_first_picture() {
    let desk = Desk::new();
    for name in ["moving.gif", "moving.webp", "moving.png"] {
        let looked = desk.stored(name).await;
        assert_eq!(looked.size, Some((40, 30)), "{name}");
        assert_colour(&opened(preview(&looked, PreviewSize::Small)), (20, 15), RED);
    }
}

/// A photo as a file: soft colours that no screenshot has.
fn photo(width: u32, height: u32) -> image::RgbImage {
    image::RgbImage::from_fn(width, height, |x, y| {
        let part = |at: u32, all: u32| (at * 255 / all) as u8;
        image::Rgb([part(x, width), part(y, height), 255 - part(x, width) / 2])
    })
}

fn jpeg(picture: &image::RgbImage, profile: Option<Vec<u8>>) -> Vec<u8> {
    use image::ImageEncoder as _;
    let mut file = Vec::new();
    let mut encoder = image::codecs::jpeg::JpegEncoder::new_with_quality(&mut file, 90);
    if let Some(profile) = profile {
        encoder.set_icc_profile(profile).unwrap();
    }
    let (width, height) = picture.dimensions();
    encoder.write_image(picture, width, height, image::ExtendedColorType::Rgb8).unwrap();
    file
}

#[tokio::test]
async fn large_pictures_get_both_sizes_and_keep_their_shape() {
    let desk = Desk::new();
    // The second is unpacked at a part of its size.
    for (width, height) in [(2_000, 1_500), (8_000, 4_000)] {
        let looked = desk.look("photo.jpg", &jpeg(&photo(width, height), None)).await;
        assert_eq!(looked.size, Some((width, height)));
        for (size, side) in [(PreviewSize::Large, 1_600), (PreviewSize::Small, 360)] {
            let picture = opened(preview(&looked, size));
            assert_eq!(picture.dimensions(), (side, side * height / width));
            let middle = (picture.width() / 2, picture.height() / 2);
            assert_colour(&picture, middle, [127, 127, 192]);
            assert_colour(&picture, (0, 0), [0, 0, 255]);
        }
        assert!(looked.previews.iter().all(|preview| preview.media_type == "image/jpeg"));
    }
}

#[tokio::test]
async fn colours_of_phones_become_usual_ones() {
    let desk = Desk::new();
    let profile = moxcms::ColorProfile::new_display_p3().encode().unwrap();
    // The red of usual screens, as a phone writes it down.
    let red = image::RgbImage::from_pixel(64, 64, image::Rgb([234, 51, 35]));
    let looked = desk.look("phone.jpg", &jpeg(&red, Some(profile))).await;
    let small = &preview(&looked, PreviewSize::Small);
    assert_colour(&opened(small), (30, 30), RED);
    let mut reader = ImageReader::open(&small.path).unwrap().with_guessed_format().unwrap().into_decoder().unwrap();
    assert_eq!(reader.icc_profile().unwrap(), None);
}

#[tokio::test]
async fn a_picture_that_breaks_off_is_shown_as_far_as_it_goes_or_is_a_plain_file() {
    let desk = Desk::new();
    let whole = jpeg(&photo(800, 600), None);
    let looked = desk.look("half.jpg", &whole[..whole.len() / 2]).await;
    assert_colour(&opened(preview(&looked, PreviewSize::Large)), (400, 10), [127, 4, 192]);
    for name in ["held.png", "held.webp", "moving.gif", "held-1.jpg"] {
        let file = std::fs::read(super::stored(name)).unwrap();
        for length in [4, 30, 60] {
            let looked = desk.look(name, &file[..length]).await;
            assert!(looked.previews.is_empty() && looked.size.is_none(), "{length} bytes of {name}");
        }
    }
}

#[tokio::test]
async fn bmp_and_tiff_files_have_previews() {
    let desk = Desk::new();
    let small = async |name: &str| {
        let looked = desk.stored(&format!("office/{name}")).await;
        assert_eq!(looked.size, Some((48, 32)), "{name}");
        opened(preview(&looked, PreviewSize::Small))
    };
    for name in ["plain.bmp", "palette.bmp", "lzw.tiff", "jpeg.tiff"] {
        assert_quarters(&small(name).await);
    }
    assert_colour(&small("grey-16.tiff").await, (20, 15), [128; 3]);
    let first_page = small("fax.tiff").await;
    assert_colour(&first_page, (10, 15), [0; 3]);
    assert_colour(&first_page, (40, 15), WHITE);
}
