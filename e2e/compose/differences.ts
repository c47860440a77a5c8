/** The intended differences from Docker Compose. Each is a row of "What differs from Compose" in the guide. */
import type { Step } from './project.js';
import type { Difference, DifferingFact } from './verdict.js';

/** The steps in which Compose starts the same container again. */
const RESTARTS: readonly Step[] = ['crash', 'stop and start', 'reboot'];

function differs(
  project: string,
  fact: string,
  compose: string,
  swarm: string,
  steps?: readonly Step[],
): DifferingFact {
  return { project, fact, compose, swarm, ...(steps && { steps }) };
}

export const DIFFERENCES: readonly Difference[] = [
  {
    row: '`restart`',
    facts: [
      differs('shop', 'web: own layer', 'kept', 'empty', RESTARTS),
      differs('shop', 'web: host name', 'same', 'new', RESTARTS),
      differs('shop', 'db: host name', 'new', 'same', ['update']),
      // The mount point stays in Compose's container, and a tmpfs takes the mode of an existing one.
      differs('storage', 'writer: mode of tmpfs', '755', '1777', [
        ...RESTARTS,
        'failed check',
        'deploy of another service',
      ]),
    ],
  },
  {
    row: '`replicas` with a volume or a writable folder',
    facts: [differs('storage', 'pair: volume of the other replica', 'unwritten, written', 'unwritten, unwritten')],
    plans: [{ project: 'storage', step: 'start', text: /storage_pair: .* each node has its own copy/ }],
  },
  {
    row: '`./conf:/conf`',
    facts: [differs('storage', 'writer: owner of a project file', '999:999', '0:0')],
  },
  {
    row: '`secrets`, `configs`',
    facts: [
      differs('storage', 'writer: secret from a file', '600 0:0, psst, read-only', '444 0:0, psst, read-only'),
      differs(
        'storage',
        'writer: config from a file',
        '755 0:0, #!/bin/sh, read-only',
        '444 0:0, #!/bin/sh, read-only',
      ),
      differs('storage', 'writer: secret from a variable', '444 0:0, t0ken, writable', '444 0:0, t0ken, read-only'),
      differs(
        'storage',
        'writer: secret with an owner',
        '400 999:999, t0ken, writable',
        '400 999:999, t0ken, read-only',
      ),
      differs('storage', 'writer: inline config', '444 0:0, token=t0ken, writable', '444 0:0, token=t0ken, read-only'),
    ],
    plans: [{ project: 'storage', step: 'start', text: /configs\.script: .* cannot run as scripts/ }],
  },
  {
    row: '`healthcheck`',
    facts: [differs('order', 'db: events', 'healthy', 'SIGTERM, exit, start, healthy', ['failed check'])],
  },
  {
    row: 'no `restart`',
    facts: [
      differs('order', 'unattended: events', '', 'start', ['crash', 'reboot']),
      differs('order', 'unattended: events', 'start', 'SIGTERM, exit, start', ['stop and start']),
    ],
  },
  {
    row: '`depends_on`',
    facts: [
      differs('order', 'follower: events', 'SIGTERM, exit, start', '', ['deploy of another service']),
      differs('order', 'migrate: events', 'start', '', ['stop and start', 'deploy of another service', 'update']),
    ],
    plans: [
      { project: 'order', step: 'deploy of another service', text: /order_follower: "restart: true" .* no effect/ },
      { project: 'order', step: 'update', text: /= service order_migrate\n +is not run again/ },
    ],
  },
  {
    row: "a service's name",
    facts: [
      differs('net', 'client: addresses of two replicas', '2', '1'),
      differs('order', 'app: service that has exited', 'no address', 'no connection'),
      differs('net', 'client: name of its address', 'net-client-1.net_default', 'net_client.1.ID.net_default'),
    ],
  },
  {
    row: '`networks`',
    facts: [
      differs('net', 'client: multicast', 'answered', 'lost'),
      differs('net', 'client: MTU', '1500', '1450'),
      differs('net', 'vault: fixed address', 'own address', 'other address'),
    ],
    plans: [
      { project: 'net', step: 'start', text: /net_client: .* multicast does not reach other nodes/ },
      { project: 'net', step: 'start', text: /ipv4_address has no effect/ },
    ],
  },
  {
    row: '`ports`',
    facts: [differs('net', 'named: interfaces', '1', '2')],
    plans: [{ project: 'net', step: 'start', text: /net_named: the settings name eth0/ }],
  },
];
