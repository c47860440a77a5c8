/**
 * Builds a script that tests whether this host supports overlay networks, and parses its output. The script creates the
 * same rules and devices as a node does, in a new network namespace. The namespace is isolated and ends with the
 * script, so nothing stays behind except modules that the kernel has loaded. Pure.
 */
import { adviseModules, type DistributionPackaging } from '../distributions.js';
import { buildBridgeFilterLine, buildErrorFilterLines, buildErrorPairLines, buildVxlanLines } from './device-lines.js';
import { FALLBACK_TEXT } from './fallback-table.js';
import { fromChain } from './mark.js';
import { bridgeOf, vxlanOf } from './names-of-devices.js';
import type { OptionalPartName } from './optional-parts.js';
import { resetsText, TICKLE_FLAGS } from './resets-table.js';
import { chainFor, chainRules, clampChain, TABLE, tableText, TIMEOUTS_PROBE } from './table.js';

/** No network works without these. */
export const ESSENTIAL_PARTS = ['rules', 'devices'] as const;
export type EssentialPartName = (typeof ESSENTIAL_PARTS)[number];
type Part = EssentialPartName | OptionalPartName;

/** The command that runs the script, which it gets on stdin. */
export const TRIAL_COMMAND = ['unshare', '--net', 'sh', '-s'] as const;

const VNI = 4096;
const ADDRESS = '192.0.2.1'; // RFC 5737
const MTU = 1450;
const SOCKET = { address: ADDRESS, port: '1', peer: ADDRESS, peerPort: '2', responder: ADDRESS };
/** One chain of each kind that is added to the table at runtime. */
const CHAINS = [chainFor('n', [], 1, false), chainFor('p', [], 2, true), fromChain(1), clampChain(MTU)];

const feed = (command: string, lines: readonly string[]): string => `${command} <<'END'\n${lines.join('\n')}\nEND`;
const load = (...texts: string[]): string => feed('nft -f -', texts);
const addChain = (name: string): string[] => [
  `add chain ${TABLE} ${name}`,
  ...chainRules(name).map((rule) => `add rule ${TABLE} ${name} ${rule}`),
];

const STEPS: Record<Part, () => string[]> = {
  rules: () => [load(tableText({ hasTimeouts: false }), ...CHAINS.flatMap(addChain))],
  devices: () => [
    feed('ip -batch -', [
      `link add ${bridgeOf(VNI)} type bridge`, // on a node, the engine does this
      buildBridgeFilterLine(VNI),
      ...buildVxlanLines({ vni: VNI, port: 4789, name: vxlanOf(VNI), local: ADDRESS, link: '', mtu: MTU }),
    ]),
  ],
  timeouts: () => [feed(TIMEOUTS_PROBE.argv.join(' '), [TIMEOUTS_PROBE.input])],
  names: () => [load(FALLBACK_TEXT)],
  resets: () => [load(resetsText([SOCKET], TICKLE_FLAGS.ack))],
  tc: () => [feed('ip -batch -', buildErrorPairLines(VNI)), feed('tc -batch -', buildErrorFilterLines(VNI))],
};

/** The essential parts must come before the optional parts. The script exits with 0 even if parts fail. */
export function buildTrialScript(parts: readonly Part[]): string {
  const steps = parts.map((part) => {
    const commands = STEPS[part]().map((command) => `{ ${command}\n}`);
    return `${commands.join(' && ')}\necho "@end ${part} $?"\n`;
  });
  return `exec 2>&1; export LC_ALL=C\n${steps.join('')}`;
}

/**
 * `untried` means that the trial could not run, which says nothing about the host's networks. `no program` means that a
 * program which the part needs is missing.
 */
export interface TrialResult {
  verdict: 'works' | 'refused' | 'no program' | 'untried';
  /** The error, in one line. */
  detail: string;
}

export const isForbidden = (output: string): boolean => /not permitted|permission denied|EACCES/i.test(output);
/** The exit codes of a shell for a program that is missing, or cannot be executed. */
const NOT_RUN = ['126', '127'];

/** `output` is everything that TRIAL_COMMAND has printed. */
export function readTrial(output: string, part: Part): TrialResult {
  const ends = output.matchAll(/([^]*?)@end (\w+) (\d+)\n/g);
  const [, said = output, , code] = [...ends].find((end) => end[2] === part) ?? [];
  if (code === '0') return { verdict: 'works', detail: '' };
  const detail = summarize(said);
  if (code !== undefined && NOT_RUN.includes(code)) return { verdict: 'no program', detail };
  return { verdict: code === undefined || isForbidden(said) ? 'untried' : 'refused', detail };
}

/** Keeps the first two lines: nft also reports each error that follows from the first, and underlines it. */
function summarize(said: string): string {
  const lines = said.split('\n').map((line) => line.replace(/^\S*stdin:[\d:-]+ /, '').trim());
  return lines
    .filter((line) => /\w/.test(line))
    .slice(0, 2)
    .join(' ');
}

/** The messages for an essential part that the kernel or a tool has rejected. */
export const REFUSALS: Record<EssentialPartName, string> = {
  rules: 'nft cannot load the rules of overlay networks',
  devices: 'the kernel cannot create the bridge and VXLAN device of an overlay network',
};

export const adviseOnRefusal = (detail: string, packaging: DistributionPackaging | undefined): string =>
  detail.includes('syntax error') ? 'install nftables 0.9.8 or later' : adviseModules(packaging);
