/**
 * Checks services and networks for settings that managers or engines would refuse. Their own errors could not point to
 * the line in the stack file.
 */
import { messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { capabilitySuggestion, isCapability } from '../../model/service/capabilities.js';
import { checkContainerTemplate } from '../../model/template/template.js';
import { readyProblem, usualPorts } from '../../model/service/ready-check.js';
import { meshlessNetwork, networkKeysOf, networkName } from '../convert/networks.js';
import { convertReady } from '../convert/ready.js';
import { preDeployName } from '../convert/pre-deploy.js';
import type { ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { ownKeyPath } from '../schema/own-keys.js';
import type { ServiceConfig } from '../schema/service.js';
import { lacksUnit } from '../../lib/units.js';

/** Reports a problem at a YAML path. `message` is appended directly to the path, so it begins with ": ". */
type Problem = (code: ProblemCode, path: string, message: string) => void;

/** `routePorts`: the container ports that HTTP routes lead to, by service key. */
export function checkForManagers(
  project: Project,
  stack: string,
  routePorts: ReadonlyMap<string, number[]>,
  problem: Problem,
): void {
  const { services, networks } = project;
  for (const [key, service] of Object.entries(services)) {
    const path = `services.${key}`;
    checkServiceName(key, stack, (message) => problem('VALUE', path, message));
    if (service['x-pre-deploy'])
      checkLength(preDeployName(`${stack}_${key}`), 'service', (message) =>
        problem('VALUE', ownKeyPath(project.source.places, key, 'x-pre-deploy'), message),
      );
    checkOnlyNetwork(project, service, path, problem);
    checkCapabilities(service, path, problem);
    checkMemory(service, path, problem);
    checkReady(project, service, routePorts.get(key) ?? [], key, problem);
    checkTemplates(project, service, path, problem);
  }
  const used = new Set(Object.values(services).flatMap(networkKeysOf));
  for (const [key, network] of Object.entries(networks)) {
    if (network.external || !used.has(key)) continue;
    const path = network.name === undefined ? `networks.${key}` : `networks.${key}.name`;
    checkNetworkName(networkName(network, key, stack), (message) => problem('VALUE', path, message));
  }
}

const parts = 'only letters, digits, "-" and "_", and a letter or digit at the end';
const isName = (name: string): boolean => /^[a-zA-Z0-9_-]*[a-zA-Z0-9]$/.test(name);
const asName = (name: string): string => name.replaceAll('.', '-').replace(/[_-]+$/, '');

function checkServiceName(key: string, stack: string, problem: (message: string) => void): void {
  if (!isName(key)) {
    const alias = key.includes('.') ? `, and list "${key}" under "aliases" of its networks` : '';
    problem(`: the name of a service has ${parts}: write "${asName(key)}"${alias}`);
  } else checkLength(`${stack}_${key}`, 'service', problem);
}

function checkNetworkName(name: string, problem: (message: string) => void): void {
  if (name.split('.').every(isName) && !/\.[_-]/.test(name)) checkLength(name, 'network', problem);
  else
    problem(
      `: the name of a network has letters and digits, with "-", "_" or one "." between them: give it one, as in "name: ${asName(name)}"`,
    );
}

function checkLength(name: string, kind: string, problem: (message: string) => void): void {
  const most = limits.name_length_max;
  if (name.length <= most) return;
  const remedy = `shorten the name of the ${kind} or the stack`;
  problem(`: "${name}" has ${name.length} characters, and a name at most ${most}: ${remedy}`);
}

function checkOnlyNetwork({ networks }: Project, service: ServiceConfig, path: string, problem: Problem): void {
  const keys = networkKeysOf(service);
  if (keys.length < 2) return;
  for (const key of keys) {
    const name = networks[key]?.external && (networks[key].name ?? key);
    if (name !== 'host' && name !== 'none') continue;
    const why = `a task in the network "${name}" can be in no other network: leave out this one, or the others`;
    return problem('VALUE', `${path}.networks.${key}`, `: ${why}`);
  }
}

function checkCapabilities(service: ServiceConfig, path: string, problem: Problem): void {
  for (const key of ['cap_add', 'cap_drop'] as const) {
    for (const name of service[key] ?? []) {
      if (isCapability(name)) continue;
      problem('VALUE', `${path}.${key}`, `: Linux has no capability "${name}"${capabilitySuggestion(name)}`);
    }
  }
}

function checkMemory(service: ServiceConfig, path: string, problem: Problem): void {
  const { limits, reservations } = service.deploy?.resources ?? {};
  const amounts = {
    mem_limit: service.mem_limit,
    mem_reservation: service.mem_reservation,
    'deploy.resources.limits.memory': limits?.memory,
    'deploy.resources.reservations.memory': reservations?.memory,
  };
  for (const [key, bytes = 0] of Object.entries(amounts))
    if (lacksUnit(bytes)) problem('VALUE', `${path}.${key}`, `: ${bytes} bytes are too little: write for example 64M`);
}

function checkReady(project: Project, service: ServiceConfig, routed: number[], key: string, problem: Problem): void {
  if (!service['x-ready']) return;
  const meshless = meshlessNetwork(service, project);
  const published = (service.ports ?? []).filter(({ mode }) => meshless === undefined || mode === 'host');
  const why = readyProblem(convertReady(service['x-ready']), {
    ports: usualPorts(
      published.map(({ protocol = 'tcp', target = 0 }) => ({ protocol, target_port: target })),
      routed,
    ),
    isJob: service.deploy?.mode?.endsWith('-job') ?? false,
    hasNetwork: meshless !== 'none',
  });
  if (why !== undefined) problem('VALUE', ownKeyPath(project.source.places, key, 'x-ready'), `: ${why}`);
}

/**
 * Validates the Go templates in a service's hostname and environment. Many programs have templates of their own that
 * look the same.
 */
function checkTemplates({ source }: Project, service: ServiceConfig, path: string, problem: Problem): void {
  const check = (text: string | null, what: string, at: string): void => {
    if (!text?.includes('{{')) return;
    try {
      checkContainerTemplate(text, what);
    } catch (error) {
      problem('VALUE', at, `: ${messageOf(error)}`);
    }
  };
  check(service.hostname ?? null, 'hostname', `${path}.hostname`);
  for (const [name, value] of Object.entries(service.environment ?? {})) {
    const at = `${path}.environment.${name}`;
    check(value, `env ${name}`, source.places.has(`${path}.environment`) ? at : `${path}.env_file`);
  }
}
