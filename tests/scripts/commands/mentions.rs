//! Whom a message mentions.

use holdfast::core::rows;

use super::{Line, Made, World};

/// `calls=mia,max`, a department as `calls=sales:mia+max`, or `calls=all`, `calls=online`, `calls=nobody`.
pub(super) fn calls(world: &World, line: &Line) -> Made<Option<rows::Calls>> {
    let Some(names) = line.option("calls") else { return Ok(None) };
    let mut calls = rows::Calls::default();
    for name in names.split(',').filter(|name| *name != "nobody") {
        if let Some((name, people)) = name.split_once(':') {
            let users = people.split('+').map(|one| world.names.id('@', one)).collect::<Result<_, _>>()?;
            calls.departments.push(rows::CalledDepartment { name: name.to_owned(), users });
            continue;
        }
        match name {
            "all" => calls.set_everybody(rows::Everybody::All),
            "online" => calls.set_everybody(rows::Everybody::Online),
            _ => calls.people.push(rows::Called { user: world.names.id('@', name)?, name: name.to_owned() }),
        }
    }
    Ok(Some(calls))
}
