/**
 * Builds the command that invites a user. The web UI cannot create a sign-in link itself, since that requires access to
 * the `swarm` command.
 */
import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { AccessOverview } from '../../protocol/access.js';
import type { Role } from '../../protocol/messages.js';
import { SegmentedControl } from '../ui/button.js';
import { Card, FormField } from '../ui/layout.js';
import { CopyableCommand } from '../ui/text.js';

const ROLES = [
  ['view', 'View'],
  ['deploy', 'Deploy'],
  ['admin', 'Admin'],
] as const;

const ROLE_DESCRIPTIONS: Record<Role, string> = {
  view: 'Can read everything, including logs, except environment values, configs and tokens. Cannot open terminals.',
  deploy: 'Can also deploy, scale and roll back the stacks that you name, as long as their services stay within them.',
  admin: 'Can change everything and open terminals. This is equivalent to root on every node.',
};

/**
 * `origins` are the URLs at which managers serve the web UI. `isLocal` is true if this page comes from a user's own
 * `swarm ui` process instead.
 */
export function Invite({ origins, isLocal }: AccessOverview) {
  const [name, setName] = useState('');
  const [role, setRole] = useState<Role>('view');
  const isServedByManagers = origins.length > 0 || !isLocal;
  return (
    <Card title="Invite somebody">
      <div class="column">
        {!isServedByManagers && <NotServedNotice />}
        <div class="access-form">
          <FormField label="Name">
            <input
              type="text"
              placeholder="ana"
              autocomplete="off"
              autocapitalize="off"
              spellcheck={false}
              maxLength={64}
              value={name}
              onInput={({ currentTarget }) => setName(currentTarget.value)}
            />
          </FormField>
          <SegmentedControl label="Role" value={role} options={ROLES} onChange={setRole} />
        </div>
        <p class="access-meaning soft small">{ROLE_DESCRIPTIONS[role]}</p>
        <div class="column tight">
          <p>Run this on a manager. It prints a link that works once, within 10 minutes.</p>
          <CopyableCommand
            text={`swarm access add --ui ${shellQuote(name.trim() || 'NAME')} --role ${role}${role === 'deploy' ? ' --stack STACK' : ''}`}
          />
        </div>
        {origins.length > 0 && <Origins origins={origins} />}
        {isLocal && (
          <p class="soft small">
            To sign in from another browser yourself, press Enter in the terminal that printed your link.
          </p>
        )}
      </div>
    </Card>
  );
}

const NotServedNotice = () => (
  <p>
    No manager serves the web UI yet. First start swarmd on the managers with{' '}
    <code class="inline">--ui 0.0.0.0:2443</code>.
  </p>
);

const Origins = ({ origins }: Pick<AccessOverview, 'origins'>) => (
  <p class="access-origins soft small">
    The shared web UI is at{' '}
    {origins.map((origin, index) => (
      <Fragment key={origin}>
        {index > 0 && ', '}
        <code class="inline">{origin}</code>
      </Fragment>
    ))}
    .
  </p>
);
