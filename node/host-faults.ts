/**
 * swarmd checks its host (engine, clock, disks, kernel and so on), and gets one finding for each subject. This file
 * converts the findings that are problems to shortcomings: requirements that the host does not meet, each shown to
 * users as one line. A serious shortcoming also gets a fault, which makes the managers raise an alert.
 */
import { createRetryingFault, type FaultKind } from '../agent/faults.js';
import type { HostShortcoming } from '../agent/shortcomings.js';
import { ENGINE_RULES_SUBJECT, formatFinding, isProblem } from '../host/check.js';
import type { HostCheckFinding } from '../host/check-types.js';
import { RUN_CHECK_ADVICE, type KnownNodeFault } from '../model/node/faults.js';

/** Findings on these subjects raise no alert, unless they are about a damaged disk. */
const NON_FAULT_SUBJECTS = new Set([
  // The alerts `node_down`, `clock_wrong` and `disk_full` already cover their effects.
  ...['engine', 'clock', 'disk: state', 'disk: images'],
  // These break nothing while swarmd runs. During a migration from Docker Swarm, the engine is at first still in swarm
  // mode.
  ...['node.js', 'selinux', 'swarm mode'],
  // Encryption is optional, and overlay traffic may use another interface than the checked one. The networks' own
  // checks report actual failures.
  ...['wireguard', 'mtu'],
]);

export const toShortcomings = (findings: readonly HostCheckFinding[]): HostShortcoming[] =>
  findings.filter(isProblem).map((finding) => ({ line: formatFinding(finding), fault: toFault(finding) }));

/**
 * `found` is what the check saw, and `fix` a command that repairs it. ENGINE_RULES_SUBJECT is the check of the engine's
 * firewall rules.
 */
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

/**
 * Returns the fault for a port on which swarmd cannot listen, while it keeps retrying. `flag`: the swarmd flag that
 * enables the listener.
 */
export const createListenerFault = (flag: string): FaultKind =>
  createRetryingFault('daemon_failing', `it cannot serve ${flag}`);
