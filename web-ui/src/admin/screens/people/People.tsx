// People: the list, one of them, the invitations and the import. The address says which.
import "./people.css";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { useSelection } from "./bulk/selection";
import { Import } from "./Import";
import { Invite } from "./Invite";
import { PeopleList } from "./PeopleList";
import { Person } from "./Person";

export default function People() {
  const { params } = useAddress();
  const { canChange } = useAccess();
  const selection = useSelection();
  if (canChange && params.do === "invite") return <Invite />;
  if (canChange && params.do === "import") return <Import />;
  if (params.person) return <Person key={params.person} id={params.person} />;
  return <PeopleList selection={selection} />;
}
