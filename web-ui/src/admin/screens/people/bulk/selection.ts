// The people selected for a bulk action. The selection outlives a change of filters, so it can be built from several searches.
import { useState } from "react";
import type { User } from "../../../../api/types";

export type Selection = ReturnType<typeof useSelection>;

export function useSelection() {
  const [selected, setSelected] = useState<ReadonlyMap<string, User>>(new Map());
  return {
    users: [...selected.values()],
    has: (user: User) => selected.has(user.id),
    replace: (users: readonly User[]) => setSelected(new Map(users.map((user) => [user.id, user]))),
    toggle: (users: readonly User[], isSelected: boolean) =>
      setSelected((before) => {
        const after = new Map(before);
        for (const user of users) {
          if (isSelected) after.set(user.id, user);
          else after.delete(user.id);
        }
        return after;
      }),
  };
}
