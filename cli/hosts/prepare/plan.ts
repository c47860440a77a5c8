/** Plans the steps that prepare a host to be a node, from the host's facts. No I/O. */
import { someOf } from '../../../lib/some-of.js';
import { isOlder } from '../release.js';
import type { NeededRuntime } from '../runtime/on-host.js';
import {
  adviseModules,
  fromDocker,
  START_ENGINE,
  type EnginePackages,
  type PackageManager,
} from '../../../host/distributions.js';
import type { Facts } from './facts.js';
import { ANYWHERE, rangeOf, type Firewall, type Ports, type Rule } from './firewalls.js';
import { authenticatedAmong } from './peers.js';

export const OLDEST_ENGINE = '20.10';

export type Step =
  /** `modules` names the package with the running kernel's modules, including its version. */
  | { kind: 'install'; manager: PackageManager; engine: EnginePackages | undefined; tools: string[]; modules: string[] }
  /** `advice` is a sentence about the likely cause, shown if the start fails. */
  | { kind: 'start'; advice?: string }
  | { kind: 'open'; firewall: Firewall; rules: Rule[] }
  /** `description` says which Node.js is installed, and from where. */
  | { kind: 'runtime'; words: string };

export interface Plan {
  steps: Step[];
  /** Problems that only the user can fix, as sentences. */
  obstacles: string[];
}

/** The nodes that a host's firewall must allow. */
export interface Peers {
  addresses: readonly string[];
  ports: readonly Ports[];
  /** Whether some of the nodes are behind NAT, so that their addresses are unknown and may change. */
  areBehindNat?: boolean;
}

export interface PlanOptions {
  /** The user has named an engine, which swarmd checks itself. */
  hasOwnEngine: boolean;
  /** The Node.js that comes with swarm-ts, if the host has no suitable one. */
  runtime: NeededRuntime | undefined;
  peers: Peers;
}

/** Returns the plan for a host that is to become a node. */
export function planFor(facts: Facts, { hasOwnEngine, runtime, peers }: PlanOptions): Plan {
  if (facts.system !== 'Linux') return { steps: [], obstacles: [`It runs ${facts.system}, and a node needs Linux.`] };
  const need = hasOwnEngine ? {} : engineNeedOf(facts);
  const needsLibatomic = runtime?.needsLibatomic === true && facts.lacksLibatomic;
  const plan: Plan = {
    steps: installing(facts, need.packages, needsLibatomic),
    obstacles: need.obstacle ? [need.obstacle] : [],
  };
  if (needsLibatomic && !facts.family.manager)
    plan.obstacles.push(`${runtime.words} needs libatomic.so.1. Install the package libatomic1 or libatomic`);
  if (need.start) plan.steps.push(planStart(facts));
  plan.steps.push(...opening(facts, peers));
  if (runtime !== undefined) plan.steps.push({ kind: 'runtime', words: runtime.words });
  return plan;
}

function planStart({ incompleteKernel, family }: Facts): Step {
  if (!incompleteKernel) return { kind: 'start' };
  const fix = adviseModules(family.manager ?? family.packaging);
  return { kind: 'start', advice: `Before these steps, its kernel lacked modules. If it still does: ${fix}` };
}

interface EngineNeed {
  packages?: EnginePackages;
  start?: boolean;
  obstacle?: string;
}

function engineNeedOf({ engine, family, hasSystemd, unfinished }: Facts): EngineNeed {
  if (engine.kind === 'snap') {
    const why = 'Its Docker Engine is a snap, which cannot mount the secrets and folders of tasks';
    return { obstacle: `${why}. Remove it with "snap remove docker", which also removes its containers and volumes` };
  }
  if (engine.kind === 'missing' || (family.engine && unfinished.includes(family.engine.main))) {
    if (family.engine && hasSystemd) return { packages: family.engine, start: true };
    return { obstacle: `Docker Engine is missing. To install it, ${family.advice}` };
  }
  if (isOlder(engine.version, OLDEST_ENGINE)) return { obstacle: tooOld(`Docker Engine ${engine.version}`) };
  if (engine.runs) return {};
  return hasSystemd ? { start: true } : { obstacle: 'Docker Engine does not run. Start it, also at each boot' };
}

export const tooOld = (engine: string): string =>
  `${engine} is too old: ${OLDEST_ENGINE} is needed. For a newer one, ${fromDocker()}`;

/** Plans nothing if the package manager is unknown. swarmd then reports the missing tools. */
function installing(
  { family: { manager }, missingTools, unfinished, incompleteKernel }: Facts,
  engine: EnginePackages | undefined,
  needsLibatomic: boolean,
): Step[] {
  if (!manager) return [];
  const missing = missingTools.map((tool) => manager.tools[tool]);
  const packages = [...new Set(Object.values(manager.tools))];
  const tools = packages.filter((name) => missing.includes(name) || unfinished.includes(name));
  if (needsLibatomic) tools.push(manager.libatomic);
  const modules = manager.modules && incompleteKernel ? [`${manager.modules}-${incompleteKernel}`] : [];
  return engine || tools.length + modules.length > 0 ? [{ kind: 'install', manager, engine, tools, modules }] : [];
}

/** Plans the missing firewall rules. These are also the only steps for an existing node when other hosts join. */
export function opening({ firewall }: Facts, { addresses, ports, areBehindNat }: Peers): Step[] {
  if (!firewall) return [];
  const named = addresses.flatMap((from) => ports.map((each) => ({ ...each, from })));
  const unnamed = areBehindNat ? authenticatedAmong(ports).map((each) => ({ ...each, from: ANYWHERE })) : [];
  return [named, unnamed].flatMap((wanted): Step[] => {
    const rules = wanted.filter((rule) => !firewall.rules.some((line) => line.includes(firewall.kind.spelled(rule))));
    return rules.length > 0 ? [{ kind: 'open', firewall: firewall.kind, rules }] : [];
  });
}

/**
 * Whether a node cannot start without this step. Other steps are optional: tools are needed only by some tasks, and the
 * user may have opened the ports already.
 */
export const isNeeded = (step: Step): boolean => step.kind === 'start' || step.kind === 'runtime';

export function inWords(step: Step): string {
  switch (step.kind) {
    case 'install': {
      const { manager, engine, tools, modules } = step;
      const extras = engine?.extras.length ? ` (and ${engine.extras.join(', ')}, where it has them)` : '';
      return `Install with ${manager.name}: ${[...(engine ? [engine.main] : []), ...tools, ...modules].join(', ')}${extras}`;
    }
    case 'start':
      return `Start Docker Engine: ${START_ENGINE}`;
    case 'open': {
      const ports = new Set(step.rules.map((rule) => `${rangeOf(rule)}/${rule.protocol}`));
      const addresses = new Set(step.rules.map(({ from }) => from));
      const whom = addresses.has(ANYWHERE)
        ? 'for all addresses, since a node is behind NAT'
        : `only for ${someOf([...addresses])}`;
      return `Open in ${step.firewall.name}: ${[...ports].join(', ')}, ${whom}`;
    }
    case 'runtime':
      return `Install for swarm-ts alone: ${step.words}`;
  }
}
