// Inviting by a link: one person or a whole department. The link is shown once, on the screen and as a sheet to print.
import { Button } from "@mantine/core";
import { useState } from "react";
import { useTranslation } from "react-i18next";
import type { Channel, CreatedInvite } from "../../../api/types";
import { CopyButton, ErrorNote } from "../../../ui/feedback";
import { Icon } from "../../../ui/icons";
import { createInvite, InviteFields, InviteLink, USUAL_TERMS } from "../../../ui/invites";
import { Paper } from "../../../ui/Paper";
import { useAccess } from "../../access";
import { useAddress } from "../../address";
import { useAct } from "../../reading";
import { Card, Cards, Page } from "../../ui/Page";
import { ChannelPick } from "./ChannelPick";
import { Invitations } from "./Invitations";
import { InviteSheet } from "./InviteSheet";
import { Back } from "./parts";

/** As many channels as an invitation may name. */
const CHANNELS_MAX = 50;

export function Invite() {
  const { t } = useTranslation();
  const { params } = useAddress();
  const [created, setCreated] = useState<CreatedInvite | null>(null);
  return (
    <>
      <Back to="people" params={{ ...params, do: "" }}>
        {t("staff.all_people")}
      </Back>
      <Page title={t("staff.invite.title")} intro={t("staff.invite.intro")}>
        {created ? <Made created={created} onAgain={() => setCreated(null)} /> : <NewLink onMade={setCreated} />}
        <Invitations />
      </Page>
    </>
  );
}

function NewLink({ onMade }: { onMade: (created: CreatedInvite) => void }) {
  const { t } = useTranslation();
  const { isOwner } = useAccess();
  const [terms, setTerms] = useState(USUAL_TERMS);
  const [channels, setChannels] = useState<readonly Channel[]>([]);
  const make = useAct(
    () =>
      createInvite(
        terms,
        channels.map((channel) => channel.id),
      ),
    [["invites"], ["acts"]],
    onMade,
  );
  return (
    <Card title={t("staff.invite.new")}>
      <form
        className="hf-stack"
        onSubmit={(event) => {
          event.preventDefault();
          make.mutate(undefined);
        }}
      >
        <div className="st-columns">
          <div className="hf-stack">
            <InviteFields
              terms={terms}
              onChange={setTerms}
              owner={isOwner}
              roleHint={t(`staff.role_hint.${terms.role}`)}
            />
          </div>
          <ChannelPick most={CHANNELS_MAX} picked={channels} onChange={setChannels} />
        </div>
        <ErrorNote error={make.error} />
        <div className="hf-row">
          <Button type="submit" loading={make.isPending}>
            {t("invites.create")}
          </Button>
        </div>
      </form>
    </Card>
  );
}

function Made({ created, onAgain }: { created: CreatedInvite; onAgain: () => void }) {
  const { t } = useTranslation();
  return (
    <Cards>
      <Card title={t("staff.invite.ready")}>
        <div className="hf-stack">
          <InviteLink created={created} />
          <div className="hf-row st-wrap">
            <CopyButton text={created.link} />
            <Button variant="default" leftSection={<Icon name="print" size={16} />} onClick={() => window.print()}>
              {t("staff.print")}
            </Button>
            <Button variant="subtle" onClick={onAgain}>
              {t("invites.another")}
            </Button>
          </div>
        </div>
      </Card>
      <Card title={t("staff.invite.sheet")}>
        <div className="st-preview">
          <InviteSheet created={created} />
        </div>
      </Card>
      <Paper>
        <InviteSheet created={created} />
      </Paper>
    </Cards>
  );
}
