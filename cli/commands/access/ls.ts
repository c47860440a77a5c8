/**
 * `swarm access ls`: lists grants. A grant is the name, role and expiry of a certificate, a sign-in to the web UI or a
 * sign-in link.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { humanDuration, naturalOrder } from '../../../lib/human.js';
import { roleOf } from '../../../model/access/roles.js';
import type { Grant } from '../../../proto/types.js';
import { renderList, type Column } from '../../render/list.js';
import { exact } from '../../render/visible.js';
import { listFormat, type AddCommand, type ListOptions } from '../shared.js';

/** For calls that change grants: names the command to run if a call's outcome is unknown. */
export const SHOWN_BY = { shownBy: 'swarm access ls' };

export const KINDS: Readonly<Record<Grant['credential'], string>> = {
  certificate: 'certificate',
  sign_in: 'sign-in',
  link: 'link',
};

const columnsAt = (now: Millis): Column<Grant>[] => [
  { key: 'ID', header: 'ID', value: ({ id }) => id },
  { key: 'Name', header: 'NAME', value: ({ name }) => name },
  { key: 'Role', header: 'ROLE', value: ({ role }) => roleOf(role) },
  { key: 'Stacks', header: 'STACKS', value: ({ stacks }) => stacks.join(', ') },
  { key: 'Shared', header: 'SHARED', value: ({ shared }) => shared.join(', ') },
  { key: 'Kind', header: 'KIND', value: ({ credential }) => KINDS[credential] },
  { key: 'EndsIn', header: 'ENDS IN', value: ({ until }) => humanDuration(parseTime(until) - now) },
  { key: 'Until', header: 'UNTIL', value: ({ until }) => until, extra: true },
  { key: 'Author', header: 'GIVEN BY', value: ({ author }) => author },
];

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .option('-q, --quiet', 'Only display IDs')
    .addHelpText(
      'after',
      '\nCertificates from before the upgrade to 0.7.0 are not listed. They have the role admin until "swarm api revoke".',
    )
    .action(
      app.action<ListOptions>(async (_, options) => {
        const { grants } = await app.cluster.listGrants({ with_certificates: true });
        grants.sort((a, b) => naturalOrder(a.name, b.name) || parseTime(a.created_at) - parseTime(b.created_at));
        app.io.out(exact(renderList(grants, columnsAt(app.io.clock.now()), listFormat(options))));
      }),
    );
};
