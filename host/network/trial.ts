/**
 * Builds a script (the "trial") that tests whether this host supports overlay networks, and parses its output. Each
 * "part" of the script tests one capability. The script creates the same nftables rules and devices as a node does, in
 * a new network namespace. The namespace is isolated and ends with the script, so nothing stays behind except modules
 * that the kernel has loaded. Pure.
 */
import { adviseModules, type DistributionPackaging } from '../distributions.js';
import { buildBridgeFilterLine, buildErrorFilterLines, buildErrorPairLines, buildVxlanLines } from './device-lines.js';
import { FALLBACK_TABLE_SCRIPT } from './fallback-table.js';
import { formatMarkChainName } from './mark.js';
import { getBridgeName, getVxlanName } from './device-names.js';
import type { OptionalPartName } from './optional-parts.js';
import { buildResetsScript, TICKLE_FLAGS } from './resets-table.js';
import {
  formatBalancerChainName,
  buildChainRules,
  formatClampChainName,
  SWARM_TABLE,
  buildTableScript,
  TIMEOUTS_PROBE,
} from './table.js';

/** The parts without which no overlay network works. */
export const ESSENTIAL_PARTS = ['rules', 'devices'] as const;
export type EssentialPartName = (typeof ESSENTIAL_PARTS)[number];
type TrialPart = EssentialPartName | OptionalPartName;

/** The command that runs the script, which it gets on stdin. */
export const TRIAL_COMMAND = ['unshare', '--net', 'sh', '-s'] as const;

const SAMPLE_VNI = 4096;
const SAMPLE_ADDRESS = '192.0.2.1'; // RFC 5737
const SAMPLE_MTU = 1450;
const SAMPLE_SOCKET = {
  address: SAMPLE_ADDRESS,
  port: '1',
  peer: SAMPLE_ADDRESS,
  peerPort: '2',
  responder: SAMPLE_ADDRESS,
};
/**
 * One chain of each kind that is added to the table at runtime: two that choose a backend (round robin, and sticky),
 * one that sets a conntrack mark, and one that clamps the MSS.
 */
const SAMPLE_CHAINS = [
  formatBalancerChainName('n', [], 1, false),
  formatBalancerChainName('p', [], 2, true),
  formatMarkChainName(1),
  formatClampChainName(SAMPLE_MTU),
];

const buildHereDoc = (command: string, lines: readonly string[]): string =>
  `${command} <<'END'\n${lines.join('\n')}\nEND`;
const buildNftLoad = (...texts: string[]): string => buildHereDoc('nft -f -', texts);
const buildAddChainLines = (name: string): string[] => [
  `add chain ${SWARM_TABLE} ${name}`,
  ...buildChainRules(name).map((rule) => `add rule ${SWARM_TABLE} ${name} ${rule}`),
];

/**
 * The commands that test each part. Networks also work without the last four parts:
 * - `timeouts`: short conntrack timeouts.
 * - `names`: the fallback table that handles DNS queries while swarmd is down.
 * - `resets`: resetting the TCP connections to lost tasks, by sending a "tickle" ACK to their surviving end.
 * - `tc`: the veth pair and the traffic control filters that deliver ICMP "too big" errors, for path MTU discovery.
 */
const STEPS: Record<TrialPart, () => string[]> = {
  rules: () => [buildNftLoad(buildTableScript({ hasTimeouts: false }), ...SAMPLE_CHAINS.flatMap(buildAddChainLines))],
  devices: () => [
    buildHereDoc('ip -batch -', [
      `link add ${getBridgeName(SAMPLE_VNI)} type bridge`, // on a node, the engine does this
      buildBridgeFilterLine(SAMPLE_VNI),
      ...buildVxlanLines({
        vni: SAMPLE_VNI,
        port: 4789,
        name: getVxlanName(SAMPLE_VNI),
        local: SAMPLE_ADDRESS,
        link: '',
        mtu: SAMPLE_MTU,
      }),
    ]),
  ],
  timeouts: () => [buildHereDoc(TIMEOUTS_PROBE.argv.join(' '), [TIMEOUTS_PROBE.input])],
  names: () => [buildNftLoad(FALLBACK_TABLE_SCRIPT)],
  resets: () => [buildNftLoad(buildResetsScript([SAMPLE_SOCKET], TICKLE_FLAGS.ack))],
  tc: () => [
    buildHereDoc('ip -batch -', buildErrorPairLines(SAMPLE_VNI)),
    buildHereDoc('tc -batch -', buildErrorFilterLines(SAMPLE_VNI)),
  ],
};

/** The essential parts must come before the optional parts. The script exits with 0 even if parts fail. */
export function buildTrialScript(parts: readonly TrialPart[]): string {
  const steps = parts.map((part) => {
    const commands = STEPS[part]().map((command) => `{ ${command}\n}`);
    return `${commands.join(' && ')}\necho "@end ${part} $?"\n`;
  });
  return `exec 2>&1; export LC_ALL=C\n${steps.join('')}`;
}

/**
 * `refused` means that the kernel or a tool has rejected the part. `untried` means that the trial could not run, which
 * says nothing about the host's networks. `no program` means that a program which the part needs is missing.
 */
export interface NetworkTrialResult {
  verdict: 'works' | 'refused' | 'no program' | 'untried';
  /** The error, in one line. */
  detail: string;
}

export const isPermissionError = (output: string): boolean => /not permitted|permission denied|EACCES/i.test(output);
/** The exit codes of a shell for a program that is missing, or cannot be executed. */
const NOT_EXECUTABLE_CODES = ['126', '127'];

/** `output` is everything that TRIAL_COMMAND has printed. */
export function parseTrialResult(output: string, part: TrialPart): NetworkTrialResult {
  const ends = output.matchAll(/([^]*?)@end (\w+) (\d+)\n/g);
  const [, partOutput = output, , code] = [...ends].find((end) => end[2] === part) ?? [];
  if (code === '0') return { verdict: 'works', detail: '' };
  const detail = summarizeError(partOutput);
  if (code !== undefined && NOT_EXECUTABLE_CODES.includes(code)) return { verdict: 'no program', detail };
  return { verdict: code === undefined || isPermissionError(partOutput) ? 'untried' : 'refused', detail };
}

/** Keeps the first two lines: nft also reports each error that follows from the first, and underlines it. */
function summarizeError(partOutput: string): string {
  const lines = partOutput.split('\n').map((line) => line.replace(/^\S*stdin:[\d:-]+ /, '').trim());
  return lines
    .filter((line) => /\w/.test(line))
    .slice(0, 2)
    .join(' ');
}

/** The messages for an essential part that the kernel or a tool has rejected. */
export const REJECTION_MESSAGES: Record<EssentialPartName, string> = {
  rules: 'nft cannot load the rules of overlay networks',
  devices: 'the kernel cannot create the bridge and VXLAN device of an overlay network',
};

export const adviseOnRefusal = (detail: string, packaging: DistributionPackaging | undefined): string =>
  detail.includes('syntax error') ? 'install nftables 0.9.8 or later' : adviseModules(packaging);
