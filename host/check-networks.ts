/**
 * The part of `swarm check` that tests whether this host can run overlay networks, by trying their rules and devices in
 * a scratch network namespace (the "trial"). swarmd does not run this check, since its agent reports the same problems.
 *
 * Each kernel feature that is tried is called a "part". Networks need the essential parts, and work without the
 * optional ones. In a finding, `found` is the text for the user, and the level `poor` means that some function of the
 * node does not work.
 */
import type { HostCheckFinding, HostView } from './check-types.js';
import { adviseModules, adviseTool } from './distributions.js';
import { adviseKernel, OPTIONAL_PARTS, type OptionalPartName } from './network/optional-parts.js';
import {
  adviseOnRefusal,
  buildTrialScript,
  ESSENTIAL_PARTS,
  isPermissionError,
  parseTrialResult,
  REJECTION_MESSAGES,
  TRIAL_COMMAND,
  type EssentialPartName,
  type NetworkTrialResult,
} from './network/trial.js';

const ESSENTIAL_CHECKS: Record<EssentialPartName, { subject: string; what: string }> = {
  rules: { subject: 'nftables', what: 'the rules of overlay networks' },
  devices: { subject: 'vxlan', what: 'the devices of overlay networks' },
};
/**
 * An optional part is reported only if the essential part `after` works. Otherwise its failure says nothing new. The
 * optional parts are:
 * - `timeouts`: short conntrack timeouts
 * - `names`: the handling of DNS queries while swarmd is down
 * - `resets`: TCP resets for connections to lost tasks
 * - `tc`: the traffic control filters for path MTU discovery
 */
const OPTIONAL_CHECKS: readonly { part: OptionalPartName; subject: string; after: EssentialPartName }[] = [
  { part: 'timeouts', subject: 'nftables: timeouts', after: 'rules' },
  { part: 'names', subject: 'nftables: names', after: 'rules' },
  { part: 'resets', subject: 'nftables: resets', after: 'rules' },
  { part: 'tc', subject: 'tc', after: 'devices' },
];

export async function checkNetworks(view: HostView): Promise<HostCheckFinding[]> {
  const [program, ...args] = TRIAL_COMMAND;
  const script = buildTrialScript([...ESSENTIAL_PARTS, ...OPTIONAL_CHECKS.map(({ part }) => part)]);
  const { output } = await view.run(program, args, script);
  const tried = OPTIONAL_CHECKS.filter(({ after }) => parseTrialResult(output, after).verdict === 'works');
  return [
    ...ESSENTIAL_PARTS.map((part) => toEssentialFinding(view, part, parseTrialResult(output, part))),
    ...tried.flatMap(({ part, subject }) => toOptionalFindings(view, part, subject, parseTrialResult(output, part))),
    await checkBridgeFilter(view),
  ];
}

/**
 * The verdict 'refused' means that the kernel has rejected the part, and 'untried' that the trial could not run.
 * `packaging` says how this host installs packages, for the advice.
 */
function toEssentialFinding(
  { packaging }: HostView,
  part: EssentialPartName,
  { verdict, detail }: NetworkTrialResult,
): HostCheckFinding {
  const { subject, what } = ESSENTIAL_CHECKS[part];
  if (verdict === 'works') return { subject, level: 'good', found: `the kernel accepts ${what}` };
  if (verdict === 'refused')
    return {
      subject,
      level: 'poor',
      found: `${REJECTION_MESSAGES[part]}: ${detail}`,
      fix: adviseOnRefusal(detail, packaging),
    };
  const reason =
    isPermissionError(detail) && verdict === 'untried' ? 'run "swarm check" as root, on the host itself' : detail;
  return { subject, level: 'unknown', found: `cannot try ${what}: ${reason}` };
}

/** A host without an optional part passes. `loss` says what does not work without the part. */
function toOptionalFindings(
  { packaging }: HostView,
  part: OptionalPartName,
  subject: string,
  { verdict, detail }: NetworkTrialResult,
): HostCheckFinding[] {
  if (verdict === 'works') return [];
  if (verdict === 'untried') return [{ subject, level: 'unknown', found: `cannot try it: ${detail}` }];
  const { impact, tool } = OPTIONAL_PARTS[part];
  const fix = verdict === 'no program' && tool ? adviseTool(packaging, tool) : adviseKernel(part, packaging);
  return [{ subject, level: 'limited', found: `networks work without it, but ${impact}`, fix }];
}

/**
 * Checks for the module br_netfilter. The trial cannot: the kernel does not load this module on demand, and accepts a
 * bridge's settings without it.
 */
async function checkBridgeFilter(view: HostView): Promise<HostCheckFinding> {
  const subject = 'br_netfilter';
  if (view.read('/proc/sys/net/bridge/bridge-nf-call-iptables') !== undefined) {
    return { subject, level: 'good', found: 'loaded' };
  }
  const { code } = await view.run('modprobe', ['--dry-run', 'br_netfilter']);
  if (code === 0) return { subject, level: 'good', found: 'available, and loaded when needed' };
  const found = 'the kernel does not have this module, which virtual addresses need';
  return { subject, level: 'poor', found, fix: adviseModules(view.packaging) };
}
