/**
 * Lists the optional features ("parts") of overlay networks, which a host's kernel may lack, and gives advice on how to
 * get them. Networks work without them. Only a test in a scratch network namespace, or a real failure, shows that one
 * is missing. Pure.
 */
import { adviseModules, adviseTool, type DistributionPackaging, type Tool } from '../distributions.js';

interface OptionalPart {
  /** What happens without this part. */
  impact: string;
  /** What the part needs from the kernel. */
  kernel: string;
  /** Set if `kernel` is a build option of the kernel, which no package of modules can add. */
  isBuiltIn?: true;
  /** The program that the part needs, if any. */
  tool?: Tool;
}

/**
 * The parts, by name. `timeouts`: short conntrack timeouts. `names`: the handling of containers' DNS queries while
 * swarmd is down. `resets`: resetting TCP connections to tasks that are gone. `tc`: the traffic control filters for
 * path MTU discovery.
 */
const PARTS = {
  timeouts: {
    impact: 'some new connections may hang or break when a task ends or its node fails',
    kernel: 'the option CONFIG_NF_CONNTRACK_TIMEOUT',
    isBuiltIn: true,
  },
  names: {
    impact: 'lookups of containers may fail while swarmd restarts',
    kernel: 'the modules nft_socket and nft_dup_ipv4',
  },
  resets: {
    impact: 'idle connections to stopped tasks stay open until they time out',
    kernel: 'chains of the type "route" in nftables',
    isBuiltIn: true,
  },
  tc: {
    impact: 'large requests may hang where the path to another node has a small MTU',
    kernel: 'the modules sch_ingress, cls_u32 and act_mirred',
    tool: 'tc',
  },
} satisfies Record<string, OptionalPart>;
export type OptionalPartName = keyof typeof PARTS;
export const OPTIONAL_PARTS: Record<OptionalPartName, OptionalPart> = PARTS;

/**
 * Returns advice on how to get what a part needs from the kernel. `packaging` has the package names of the host's Linux
 * distribution, if that is known.
 */
export function adviseKernel(name: OptionalPartName, packaging: DistributionPackaging | undefined): string {
  const { kernel, isBuiltIn } = OPTIONAL_PARTS[name];
  return isBuiltIn || packaging?.modules === undefined
    ? `use a kernel with ${kernel}`
    : `for ${kernel}, ${adviseModules(packaging)}`;
}

/** Returns advice on everything that a part needs, including its tool, as a sentence. */
export function adviseOptionalPart(name: OptionalPartName, packaging: DistributionPackaging | undefined): string {
  const { tool } = OPTIONAL_PARTS[name];
  const prefix = tool ? `If ${tool} is missing: ${adviseTool(packaging, tool)}. Otherwise` : 'To fix it';
  return `${prefix}: ${adviseKernel(name, packaging)}`;
}
