/** The Access view: lists who may use the web UI, and shows how to invite somebody. */
import './access.css';
import { Users } from 'lucide-preact';
import type { Access, Holder } from '../../protocol/access.js';
import { ActionButton } from '../actions/act.js';
import { useAnswer } from '../link/calls.js';
import { Card, View } from '../ui/layout.js';
import { Answered, Empty } from '../ui/states.js';
import { Notice, Tag } from '../ui/status.js';
import { Table, type Column } from '../ui/table.js';
import { Ago, Sentence } from '../ui/text.js';
import { Invite } from './invite.js';

export function AccessView() {
  const answer = useAnswer('access', {});
  return (
    <View title="Access" about="There are no passwords. A link signs in one browser, under a name and with a role.">
      <Answered answer={answer} lines={6}>
        {(access) => (
          <div class="access-parts">
            <Holders {...access} />
            <Invite {...access} />
          </div>
        )}
      </Answered>
    </View>
  );
}

const Holders = ({ holders, teamFailure }: Access) => (
  <div class="column">
    {teamFailure !== null && (
      <Notice tone="warn">
        The team's sign-ins cannot be shown. <Sentence text={teamFailure} />
      </Notice>
    )}
    <Card title="Sign-ins" isFlush>
      {holders.length === 0 ? (
        <Empty icon={Users} title="Nobody is signed in" />
      ) : (
        <Table label="Sign-ins" columns={COLUMNS} rows={holders} keyOf={({ id }) => id} />
      )}
    </Card>
  </div>
);

const KINDS = { local: 'sign-in of', team: 'sign-in of', invited: 'link for', certificate: 'certificate of' };

const COLUMNS: readonly Column<Holder>[] = [
  { header: 'Name', cell: (holder) => <Who {...holder} /> },
  { header: 'Role', class: 'access-role', cell: ({ role }) => <Tag>{role}</Tag> },
  {
    header: 'Signed in',
    class: 'wide-only',
    cell: ({ state, since }) => (state === 'invited' ? <span class="soft">not yet</span> : <Ago time={since} />),
  },
  {
    header: 'Expires',
    cell: ({ until }) => (until === null ? <span class="soft">when swarm&nbsp;ui exits</span> : <Ago time={until} />),
  },
  {
    header: 'Actions',
    class: 'actions',
    cell: ({ id, name, state }) => (
      <ActionButton look="quiet" label={`End the ${KINDS[state]} ${name}`} action={{ kind: 'end-sign-in', id }}>
        End
      </ActionButton>
    ),
  },
];

function Who({ name, stacks, state, invitedBy, isOwn }: Holder) {
  const origin = state === 'local' ? 'at this swarm ui' : invitedBy && `invited by ${invitedBy}`;
  const remarks = [
    isOwn && 'this browser',
    state === 'invited' && 'unused link',
    state === 'certificate' && 'certificate',
    stacks.length > 0 && `for ${stacks.join(', ')}`,
    origin,
  ].filter(Boolean);
  return (
    <div class="access-who">
      <bdi>{name}</bdi>
      <span class="soft small">{remarks.join(' · ')}</span>
    </div>
  );
}
