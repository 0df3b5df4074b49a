// The answers about updates, as the server's document has them.
import type { components } from "../../../api/schema";
import type { Whole } from "../../../api/types";

type Schemas = components["schemas"];
export type Update = Whole<Schemas["Update"]>;
export type Offered = Whole<Schemas["UpdateOffered"]>;
export type Check = Whole<Schemas["UpdateCheck"]>;
export type Run = Whole<Schemas["UpdateRun"]>;
export type Step = Schemas["UpdateStep"];
export type Rollout = NonNullable<Update["rollout"]>;
