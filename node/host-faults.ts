/** Decides which findings about this host are faults, and so cause an alert. */
import { retried, type FaultKind } from '../agent/faults.js';
import type { Shortcoming } from '../agent/shortcomings.js';
import { ENGINE_RULES, inWords, isProblem, type Finding } from '../host/check.js';
import { RUN_CHECK, type Fault } from '../model/node/faults.js';

/** The subjects that are no faults. */
const EXCUSED = new Set([
  // The rules `node_down`, `clock_wrong` and `disk_full` judge the effects of these.
  ...['engine', 'clock', 'disk: state', 'disk: images'],
  // Nothing fails while swarmd runs. A migration begins with the engine in a Docker Swarm.
  ...['node.js', 'selinux', 'swarm mode'],
  // Encryption is optional, and the data path may use another interface. Notes and probes show what fails.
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

/** `flag`: the flag of swarmd that asks for the listener. */
export const listenerFault = (flag: string): FaultKind => retried('daemon_failing', `it cannot serve ${flag}`);
