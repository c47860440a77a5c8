/**
 * Builds the command that invites a user. The web UI cannot create a sign-in link itself, since that requires access to
 * the `swarm` command.
 */
import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { Access } from '../../protocol/access.js';
import type { Role } from '../../protocol/messages.js';
import { Choice } from '../ui/button.js';
import { Card, Field } from '../ui/layout.js';
import { Command } from '../ui/text.js';

const ROLES = [
  ['view', 'View'],
  ['deploy', 'Deploy'],
  ['admin', 'Admin'],
] as const;

const MEANINGS: Record<Role, string> = {
  view: 'Can read everything, including logs, except environment values, configs and tokens. Cannot open terminals.',
  deploy: 'Can also deploy, scale and roll back the stacks that you name, as long as their services stay within them.',
  admin: 'Can change everything and open terminals. This is equivalent to root on every node.',
};

export function Invite({ origins, isLocal }: Access) {
  const [name, setName] = useState('');
  const [role, setRole] = useState<Role>('view');
  const isServed = origins.length > 0 || !isLocal;
  return (
    <Card title="Invite somebody">
      <div class="column">
        {!isServed && <NotServed />}
        <div class="access-form">
          <Field label="Name">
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
          </Field>
          <Choice label="Role" value={role} options={ROLES} onChange={setRole} />
        </div>
        <p class="access-meaning soft small">{MEANINGS[role]}</p>
        <div class="column tight">
          <p>Run this on a manager. It prints a link that works once, within 10 minutes.</p>
          <Command
            text={`swarm ui token ${shellQuote(name.trim() || 'NAME')} --role ${role}${role === 'deploy' ? ' --stack STACK' : ''}`}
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

const NotServed = () => (
  <p>
    No manager serves the web UI yet. First start swarmd on the managers with{' '}
    <code class="inline">--ui 0.0.0.0:2443</code>.
  </p>
);

const Origins = ({ origins }: Pick<Access, 'origins'>) => (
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
