/**
 * Converts the findings of the host check to shortcomings (requirements that the host does not meet), and decides which
 * of them are also faults, which raise an alert.
 */
import { retried, type FaultKind } from '../agent/faults.js';
import type { Shortcoming } from '../agent/shortcomings.js';
import { ENGINE_RULES, inWords, isProblem, type Finding } from '../host/check.js';
import { RUN_CHECK, type Fault } from '../model/node/faults.js';

/** Findings on these subjects raise no alert, unless something is damaged. */
const EXCUSED = new Set([
  // The health rules `node_down`, `clock_wrong` and `disk_full` already alert on their effects.
  ...['engine', 'clock', 'disk: state', 'disk: images'],
  // These break nothing while swarmd runs. During a migration, the engine is at first still in a Docker Swarm.
  ...['node.js', 'selinux', 'swarm mode'],
  // Encryption is optional, and the data path may use another interface. Actual failures show in the network's notes
  // and probes.
  ...['wireguard', 'mtu'],
]);

export const shortcomingsOf = (findings: readonly Finding[]): Shortcoming[] =>
  findings.filter(isProblem).map((finding) => ({ line: inWords(finding), fault: faultOf(finding) }));

function faultOf({ subject, found, fix, isDamaged }: Finding): Fault | undefined {
  if (EXCUSED.has(subject) && !isDamaged) return undefined;
  const advice = fix === undefined ? RUN_CHECK : `Run "${fix}" on that host`;
  return subject === ENGINE_RULES
    ? {
        code: 'engine_rules_missing',
        text: 'containers there cannot reach hosts outside the swarm',
        detail: '',
        advice,
      }
    : { code: 'host_check_failed', text: `${subject}: ${found}`, detail: '', advice };
}

/** The fault of a port that cannot be served. `flag`: the swarmd flag that enables the listener. */
export const listenerFault = (flag: string): FaultKind => retried('daemon_failing', `it cannot serve ${flag}`);
