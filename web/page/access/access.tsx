/**
 * The Access view: lists who may use the web UI, and shows how to invite somebody. Each entry has a `state`. `local`:
 * signed in to this `swarm ui` process. `team`: signed in to the web UI that the managers serve. `invited`: has a
 * sign-in link that is not used yet. `certificate`: has a client certificate. `teamFailure` is the reason if the
 * managers' entries could not be fetched.
 */
import './access.css';
import { Users } from 'lucide-preact';
import type { AccessOverview, AccessEntry } from '../../protocol/access.js';
import { ActionButton } from '../actions/action-button.js';
import { useServerCall } from '../link/calls.js';
import { Card, View } from '../ui/layout.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { Notice, Tag } from '../ui/status.js';
import { DataTable, type DataTableColumn } from '../ui/table.js';
import { RelativeTime, Sentence } from '../ui/text.js';
import { Invite } from './invite.js';

export function AccessView() {
  const response = useServerCall('access', {});
  return (
    <View title="Access" subtitle="There are no passwords. A link signs in one browser, under a name and with a role.">
      <WithResponse response={response} lines={6}>
        {(access) => (
          <div class="access-parts">
            <SignInList {...access} />
            <Invite {...access} />
          </div>
        )}
      </WithResponse>
    </View>
  );
}

const SignInList = ({ holders, teamFailure }: AccessOverview) => (
  <div class="column">
    {teamFailure !== null && (
      <Notice tone="warn">
        The team's sign-ins cannot be shown. <Sentence text={teamFailure} />
      </Notice>
    )}
    <Card title="Sign-ins" isFlush>
      {holders.length === 0 ? (
        <EmptyState icon={Users} title="Nobody is signed in" />
      ) : (
        <DataTable label="Sign-ins" columns={COLUMNS} rows={holders} getKey={({ id }) => id} />
      )}
    </Card>
  </div>
);

const END_LABEL_PHRASES = {
  local: 'sign-in of',
  team: 'sign-in of',
  invited: 'link for',
  certificate: 'certificate of',
};

const COLUMNS: readonly DataTableColumn<AccessEntry>[] = [
  { header: 'Name', cell: (accessEntry) => <UserName {...accessEntry} /> },
  { header: 'Role', class: 'access-role', cell: ({ role }) => <Tag>{role}</Tag> },
  {
    header: 'Signed in',
    class: 'wide-only',
    cell: ({ state, since }) =>
      state === 'invited' ? <span class="soft">not yet</span> : <RelativeTime time={since} />,
  },
  {
    header: 'Expires',
    cell: ({ until }) =>
      until === null ? <span class="soft">when swarm&nbsp;ui exits</span> : <RelativeTime time={until} />,
  },
  {
    header: 'Actions',
    class: 'actions',
    cell: ({ id, name, state }) => (
      <ActionButton
        variant="quiet"
        label={`End the ${END_LABEL_PHRASES[state]} ${name}`}
        action={{ kind: 'end-sign-in', id }}
      >
        End
      </ActionButton>
    ),
  },
];

function UserName({ name, stacks, state, invitedBy, isOwn }: AccessEntry) {
  const origin = state === 'local' ? 'at this swarm ui' : invitedBy && `invited by ${invitedBy}`;
  const details = [
    isOwn && 'this browser',
    state === 'invited' && 'unused link',
    state === 'certificate' && 'certificate',
    stacks.length > 0 && `for ${stacks.join(', ')}`,
    origin,
  ].filter(Boolean);
  return (
    <div class="access-who">
      <bdi>{name}</bdi>
      <span class="soft small">{details.join(' · ')}</span>
    </div>
  );
}
