//! Finds the headings of a table in the text of a file, for a prompt that has only its later rows.

/// If a row of a table begins at `at`: the table's first row, after the line with its title or sheet name.
pub(crate) fn headings(file_name: &str, text: &str, at: usize) -> Option<String> {
    let before = text[..at].strip_suffix('\n')?;
    if file_name.to_ascii_lowercase().ends_with(".csv") {
        return before.lines().next().map(str::to_owned);
    }
    text[at..].lines().next().filter(|line| line.contains('\t'))?;
    let lines = Vec::from_iter(before.lines());
    // A single line without cells is a row whose other cells are empty.
    let is_title = |at: usize| {
        !lines[at].contains('\t') && (at == 0 || lines[at].starts_with("# ") || !lines[at - 1].contains('\t'))
    };
    let range = (0..lines.len()).rfind(|at| is_title(*at)).map_or(0..1, |title| title..title + 2);
    Some(lines.get(range)?.join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_rows_get_the_headings_of_their_own_table() {
        let at = |name: &str, text: &str| headings(name, text, text.find('|').unwrap());
        assert_eq!(at("a.xlsx", "# A\nx\ty\n1\t2\n# 乙\n名\t数\n3\n4\t5\n|6\t7").unwrap(), "# 乙\n名\t数");
        assert_eq!(at("a.xlsx", "x\ty\n1\t2\n|3\t4").unwrap(), "x\ty");
        assert_eq!(at("A.CSV", "x,y\n1,2\n|3,4").unwrap(), "x,y");
        for text in ["|x\ty", "x\ty\n|prose", "x\ty\n1\t|2", "prose\n|x\ty"] {
            assert_eq!(at("a.docx", text), None, "{text}");
        }
    }
}
