/**
 * Plans the steps that prepare a host to be a node, from the facts collected on it: install packages, start Docker
 * Engine, open firewall ports, and install a Node.js (the "runtime"). `family` describes the host's Linux distribution,
 * and `family.manager` is its package manager, if swarm-ts can drive it. `unfinishedPackages` are those whose
 * installation was interrupted. No I/O.
 */
import { formatShortList } from '../../../lib/short-list.js';
import { isOlderVersion } from '../release.js';
import type { NeededRuntime } from '../runtime/on-host.js';
import {
  adviseModules,
  adviseDockerDocs,
  START_ENGINE,
  type EnginePackages,
  type PackageManager,
} from '../../../host/distributions.js';
import type { HostPreparationFacts } from './facts.js';
import { ANYWHERE, formatPortRange, type FirewallDriver, type FirewallPorts, type FirewallRule } from './firewalls.js';
import { selectAuthenticatedPorts } from './peers.js';

export const OLDEST_ENGINE = '20.10';

export type PreparationStep =
  /** `modules` names the package with the running kernel's modules, including its version. */
  | { kind: 'install'; manager: PackageManager; engine: EnginePackages | undefined; tools: string[]; modules: string[] }
  /** `advice` is a sentence about the likely cause, shown if the start fails. */
  | { kind: 'start'; advice?: string }
  | { kind: 'open'; firewall: FirewallDriver; rules: FirewallRule[] }
  /** `description` says which Node.js is installed, and from where. */
  | { kind: 'runtime'; description: string };

export interface PreparationPlan {
  steps: PreparationStep[];
  /** Problems that only the user can fix, as sentences. */
  obstacles: string[];
}

/** The nodes that a host's firewall must allow. */
export interface FirewallPeers {
  addresses: readonly string[];
  ports: readonly FirewallPorts[];
  /** Whether some of the nodes are behind NAT, so that their addresses are unknown and may change. */
  areBehindNat?: boolean;
}

export interface PreparationOptions {
  /**
   * The user has specified which container engine to use, so none is installed or started. swarmd checks that engine
   * itself.
   */
  hasOwnEngine: boolean;
  /** The Node.js that comes with swarm-ts, if the host has no suitable one. */
  runtime: NeededRuntime | undefined;
  peers: FirewallPeers;
}

/** Returns the plan for a host that is to become a node. */
export function planPreparation(
  facts: HostPreparationFacts,
  { hasOwnEngine, runtime, peers }: PreparationOptions,
): PreparationPlan {
  if (facts.system !== 'Linux') return { steps: [], obstacles: [`It runs ${facts.system}, and a node needs Linux.`] };
  const enginePlan = hasOwnEngine ? {} : planEngine(facts);
  const needsLibatomic = runtime?.needsLibatomic === true && facts.lacksLibatomic;
  const plan: PreparationPlan = {
    steps: planInstall(facts, enginePlan.packages, needsLibatomic),
    obstacles: enginePlan.obstacle ? [enginePlan.obstacle] : [],
  };
  if (needsLibatomic && !facts.family.manager)
    plan.obstacles.push(`${runtime.description} needs libatomic.so.1. Install the package libatomic1 or libatomic`);
  if (enginePlan.start) plan.steps.push(planStart(facts));
  plan.steps.push(...planFirewallRules(facts, peers));
  if (runtime !== undefined) plan.steps.push({ kind: 'runtime', description: runtime.description });
  return plan;
}

/** `incompleteKernel` is the running kernel's release, if that kernel lacks needed modules. */
function planStart({ incompleteKernel, family }: HostPreparationFacts): PreparationStep {
  if (!incompleteKernel) return { kind: 'start' };
  const fix = adviseModules(family.manager ?? family.packaging);
  return { kind: 'start', advice: `Before these steps, its kernel lacked modules. If it still does: ${fix}` };
}

interface EnginePlan {
  packages?: EnginePackages;
  start?: boolean;
  obstacle?: string;
}

function planEngine({ engine, family, hasSystemd, unfinishedPackages }: HostPreparationFacts): EnginePlan {
  if (engine.kind === 'snap') {
    const why = 'Its Docker Engine is a snap, which cannot mount the secrets and folders of tasks';
    return { obstacle: `${why}. Remove it with "snap remove docker", which also removes its containers and volumes` };
  }
  if (engine.kind === 'missing' || (family.engine && unfinishedPackages.includes(family.engine.main))) {
    if (family.engine && hasSystemd) return { packages: family.engine, start: true };
    return { obstacle: `Docker Engine is missing. To install it, ${family.advice}` };
  }
  if (isOlderVersion(engine.version, OLDEST_ENGINE))
    return { obstacle: formatTooOld(`Docker Engine ${engine.version}`) };
  if (engine.runs) return {};
  return hasSystemd ? { start: true } : { obstacle: 'Docker Engine does not run. Start it, also at each boot' };
}

export const formatTooOld = (engine: string): string =>
  `${engine} is too old: ${OLDEST_ENGINE} is needed. For a newer one, ${adviseDockerDocs()}`;

/** Plans nothing if the package manager is unknown. swarmd then reports the missing tools. */
function planInstall(
  { family, missingTools, lacksBuildx, unfinishedPackages, incompleteKernel }: HostPreparationFacts,
  engine: EnginePackages | undefined,
  needsLibatomic: boolean,
): PreparationStep[] {
  const { manager: packageManager } = family;
  if (!packageManager) return [];
  const missing = missingTools.map((tool) => packageManager.tools[tool]);
  const packages = [...new Set(Object.values(packageManager.tools))];
  const tools = packages.filter((name) => missing.includes(name) || unfinishedPackages.includes(name));
  if (lacksBuildx && !engine) tools.push(packageManager.buildx);
  if (needsLibatomic) tools.push(packageManager.libatomic);
  const modules = packageManager.modules && incompleteKernel ? [`${packageManager.modules}-${incompleteKernel}`] : [];
  return engine || tools.length + modules.length > 0
    ? [{ kind: 'install', manager: packageManager, engine, tools, modules }]
    : [];
}

/** Plans the missing firewall rules. These are also the only steps for an existing node when other hosts join. */
export function planFirewallRules(
  { firewall }: HostPreparationFacts,
  { addresses, ports, areBehindNat }: FirewallPeers,
): PreparationStep[] {
  if (!firewall) return [];
  const perAddressRules = addresses.flatMap((from) => ports.map((range) => ({ ...range, from })));
  const openToAllRules = areBehindNat
    ? selectAuthenticatedPorts(ports).map((range) => ({ ...range, from: ANYWHERE }))
    : [];
  return [perAddressRules, openToAllRules].flatMap((desiredRules): PreparationStep[] => {
    const rules = desiredRules.filter(
      (rule) => !firewall.rules.some((line) => line.includes(firewall.kind.formatRule(rule))),
    );
    return rules.length > 0 ? [{ kind: 'open', firewall: firewall.kind, rules }] : [];
  });
}

/**
 * Whether a node cannot start without this step. Other steps are optional: tools are needed only by some tasks, and the
 * user may have opened the ports already.
 */
export const isRequiredStep = (step: PreparationStep): boolean => step.kind === 'start' || step.kind === 'runtime';

export function describeStep(step: PreparationStep): string {
  switch (step.kind) {
    case 'install': {
      const { manager: packageManager, engine, tools, modules } = step;
      const extras = engine?.extras.length ? ` (and ${engine.extras.join(', ')}, where it has them)` : '';
      return `Install with ${packageManager.name}: ${[...(engine ? [engine.main] : []), ...tools, ...modules].join(', ')}${extras}`;
    }
    case 'start':
      return `Start Docker Engine: ${START_ENGINE}`;
    case 'open': {
      const ports = new Set(step.rules.map((rule) => `${formatPortRange(rule)}/${rule.protocol}`));
      const addresses = new Set(step.rules.map(({ from }) => from));
      const sources = addresses.has(ANYWHERE)
        ? 'for all addresses, since a node is behind NAT'
        : `only for ${formatShortList([...addresses])}`;
      return `Open in ${step.firewall.name}: ${[...ports].join(', ')}, ${sources}`;
    }
    case 'runtime':
      return `Install for swarm-ts alone: ${step.description}`;
  }
}
