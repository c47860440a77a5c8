/**
 * Converts the findings of the host check to shortcomings (requirements that the host does not meet), and decides which
 * of them are also faults, which raise an alert.
 */
import { createRetryingFault, type FaultKind } from '../agent/faults.js';
import type { HostShortcoming } from '../agent/shortcomings.js';
import { ENGINE_RULES_SUBJECT, formatFinding, isProblem } from '../host/check.js';
import type { HostCheckFinding } from '../host/check-types.js';
import { RUN_CHECK_ADVICE, type KnownNodeFault } from '../model/node/faults.js';

/** Findings on these subjects raise no alert, unless something is damaged. */
const NON_FAULT_SUBJECTS = new Set([
  // The health rules `node_down`, `clock_wrong` and `disk_full` already alert on their effects.
  ...['engine', 'clock', 'disk: state', 'disk: images'],
  // These break nothing while swarmd runs. During a migration, the engine is at first still in a Docker Swarm.
  ...['node.js', 'selinux', 'swarm mode'],
  // Encryption is optional, and the data path may use another interface. Actual failures show in the network's notes
  // and probes.
  ...['wireguard', 'mtu'],
]);

export const toShortcomings = (findings: readonly HostCheckFinding[]): HostShortcoming[] =>
  findings.filter(isProblem).map((finding) => ({ line: formatFinding(finding), fault: toFault(finding) }));

function toFault({ subject, found, fix, isDamaged }: HostCheckFinding): KnownNodeFault | undefined {
  if (NON_FAULT_SUBJECTS.has(subject) && !isDamaged) return undefined;
  const advice = fix === undefined ? RUN_CHECK_ADVICE : `Run "${fix}" on that host`;
  return subject === ENGINE_RULES_SUBJECT
    ? {
        code: 'engine_rules_missing',
        text: 'containers there cannot reach hosts outside the swarm',
        detail: '',
        advice,
      }
    : { code: 'host_check_failed', text: `${subject}: ${found}`, detail: '', advice };
}

/** The fault of a port that cannot be served. `flag`: the swarmd flag that enables the listener. */
export const createListenerFault = (flag: string): FaultKind =>
  createRetryingFault('daemon_failing', `it cannot serve ${flag}`);
