/** The intended differences from Docker Swarm. In each, Docker Swarm loses the orders in a database. */
import type { Step } from './month.js';
import { UNREACHABLE } from './observe.js';
import type { Difference, DifferingFact } from './verdict.js';

const AFTER_RETURN: readonly Step[] = ['return of the host', 'release after the return'];
const SINCE_DRAIN: readonly Step[] = ['drain', 'lost host', ...AFTER_RETURN];

function differs(fact: string, docker: string, ours: string, steps: readonly Step[]): DifferingFact {
  return { fact, docker, ours, steps };
}

export const DIFFERENCES: readonly Difference[] = [
  {
    row: 'a database in an anonymous volume, when its node is drained',
    facts: [
      differs('mariadb: hosts', 'h3', 'h2', ['drain']),
      differs('mariadb: orders', 'empty', 'kept', SINCE_DRAIN),
      differs('php: orders', 'empty', 'kept', SINCE_DRAIN),
    ],
  },
  {
    row: 'a single replica with a named volume or a database, when its node is down',
    facts: [
      differs('postgres: tasks shown to Traefik', '1', '0', ['lost host']),
      differs('postgres: version', '17', '', ['lost host']),
      differs('postgres: hosts', 'h2', '', ['lost host']),
      differs('postgres: orders', 'empty', '', ['lost host']),
      differs('jvm: orders', 'empty', UNREACHABLE, ['lost host']),
      differs('rails: orders', 'empty', UNREACHABLE, ['lost host']),
      differs('postgres: hosts', 'h2', 'h3', AFTER_RETURN),
      differs('postgres: orders', 'empty', 'kept', AFTER_RETURN),
      differs('jvm: orders', 'empty', 'kept', AFTER_RETURN),
      differs('rails: orders', 'empty', 'kept', AFTER_RETURN),
    ],
  },
];
