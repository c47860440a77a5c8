/**
 * Checks the services and networks of a parsed stack file (`Project`, as in Compose) for settings that managers or
 * Docker engines would refuse. These are checked here first, because the errors of managers and engines could not point
 * to the line in the stack file.
 */
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { suggestCapability, isCapability } from '../../model/service/capabilities.js';
import { validateContainerTemplate } from '../../model/template/template.js';
import { findReadyCheckProblem, listCandidatePorts } from '../../model/service/ready-check.js';
import { findHostOrNoneNetwork, listNetworkKeys, getClusterNetworkName } from '../convert/networks.js';
import { convertReady } from '../convert/ready.js';
import { getPreDeployJobName } from '../convert/pre-deploy.js';
import type { ProblemCode } from '../problems.js';
import type { Project } from '../project.js';
import { getExtensionKeyPath } from '../schema/extension-keys.js';
import type { ServiceConfig } from '../schema/service.js';
import { lacksUnit } from '../../lib/units.js';

/** Reports a problem at a YAML path. `message` is appended directly to the path, so it begins with ": ". */
type AddProblem = (code: ProblemCode, path: string, message: string) => void;

/**
 * `routePorts`: the container ports that HTTP routes lead to, by service key. A service's `x-pre-deploy` is a command
 * that runs as a separate job before the service is updated, so the name of that job is checked too.
 */
export function checkForManagers(
  project: Project,
  stack: string,
  routePorts: ReadonlyMap<string, number[]>,
  addProblem: AddProblem,
): void {
  const { services, networks } = project;
  for (const [key, service] of Object.entries(services)) {
    const path = `services.${key}`;
    checkServiceName(key, stack, (message) => addProblem('VALUE', path, message));
    if (service['x-pre-deploy'])
      checkLength(getPreDeployJobName(`${stack}_${key}`), 'service', (message) =>
        addProblem('VALUE', getExtensionKeyPath(project.source.positions, key, 'x-pre-deploy'), message),
      );
    checkExclusiveNetwork(project, service, path, addProblem);
    checkCapabilities(service, path, addProblem);
    checkMemory(service, path, addProblem);
    checkReadiness(project, service, routePorts.get(key) ?? [], key, addProblem);
    checkTemplates(project, service, path, addProblem);
  }
  const used = new Set(Object.values(services).flatMap(listNetworkKeys));
  for (const [key, network] of Object.entries(networks)) {
    if (network.external || !used.has(key)) continue;
    const path = network.name === undefined ? `networks.${key}` : `networks.${key}.name`;
    checkNetworkName(getClusterNetworkName(network, key, stack), (message) => addProblem('VALUE', path, message));
  }
}

const NAME_RULES = 'letters and digits, with "-", "_" or one "." between them';
const isValidName = (name: string): boolean =>
  name.split('.').every((label) => /^[a-zA-Z0-9_-]*[a-zA-Z0-9]$/.test(label)) && !/\.[_-]/.test(name);
const toValidName = (name: string): string => name.replaceAll('.', '-').replace(/[_-]+$/, '');

function checkServiceName(key: string, stack: string, addProblem: (message: string) => void): void {
  if (isValidName(key)) checkLength(`${stack}_${key}`, 'service', addProblem);
  else addProblem(`: the name of a service has ${NAME_RULES}: write "${toValidName(key)}"`);
}

function checkNetworkName(name: string, addProblem: (message: string) => void): void {
  if (isValidName(name)) checkLength(name, 'network', addProblem);
  else addProblem(`: the name of a network has ${NAME_RULES}: give it one, as in "name: ${toValidName(name)}"`);
}

function checkLength(name: string, kind: string, addProblem: (message: string) => void): void {
  const maxLength = limits.name_length_max;
  if (name.length <= maxLength) return;
  const remedy = `shorten the name of the ${kind} or the stack`;
  addProblem(`: "${name}" has ${name.length} characters, and a name at most ${maxLength}: ${remedy}`);
}

function checkExclusiveNetwork(
  { networks }: Project,
  service: ServiceConfig,
  path: string,
  addProblem: AddProblem,
): void {
  const keys = listNetworkKeys(service);
  if (keys.length < 2) return;
  for (const key of keys) {
    const name = networks[key]?.external && (networks[key].name ?? key);
    if (name !== 'host' && name !== 'none') continue;
    const reason = `a task in the network "${name}" can be in no other network: leave out this one, or the others`;
    return addProblem('VALUE', `${path}.networks.${key}`, `: ${reason}`);
  }
}

function checkCapabilities(service: ServiceConfig, path: string, addProblem: AddProblem): void {
  for (const key of ['cap_add', 'cap_drop'] as const) {
    for (const name of service[key] ?? []) {
      if (isCapability(name)) continue;
      addProblem('VALUE', `${path}.${key}`, `: Linux has no capability "${name}"${suggestCapability(name)}`);
    }
  }
}

function checkMemory(service: ServiceConfig, path: string, addProblem: AddProblem): void {
  const { limits, reservations } = service.deploy?.resources ?? {};
  const amounts = {
    mem_limit: service.mem_limit,
    mem_reservation: service.mem_reservation,
    'deploy.resources.limits.memory': limits?.memory,
    'deploy.resources.reservations.memory': reservations?.memory,
  };
  for (const [key, bytes = 0] of Object.entries(amounts))
    if (lacksUnit(bytes))
      addProblem('VALUE', `${path}.${key}`, `: ${bytes} bytes are too little: write for example 64M`);
}

/** Validates `x-ready`, the service's readiness check. */
function checkReadiness(
  project: Project,
  service: ServiceConfig,
  routePorts: number[],
  key: string,
  addProblem: AddProblem,
): void {
  if (!service['x-ready']) return;
  const hostOrNone = findHostOrNoneNetwork(service, project);
  const published = (service.ports ?? []).filter(({ mode }) => hostOrNone === undefined || mode === 'host');
  const reason = findReadyCheckProblem(convertReady(service['x-ready']), {
    ports: listCandidatePorts(
      published.map(({ protocol = 'tcp', target = 0 }) => ({ protocol, target_port: target })),
      routePorts,
    ),
    isJob: service.deploy?.mode?.endsWith('-job') ?? false,
    hasNetwork: hostOrNone !== 'none',
  });
  if (reason !== undefined)
    addProblem('VALUE', getExtensionKeyPath(project.source.positions, key, 'x-ready'), `: ${reason}`);
}

/**
 * Validates the Go templates in a service's hostname and environment. Errors are likely here, since many programs take
 * their own "{{…}}" syntax in environment variables.
 */
function checkTemplates({ source }: Project, service: ServiceConfig, path: string, addProblem: AddProblem): void {
  const check = (text: string | null, fieldName: string, yamlPath: string): void => {
    if (!text?.includes('{{')) return;
    try {
      validateContainerTemplate(text, fieldName);
    } catch (error) {
      addProblem('VALUE', yamlPath, `: ${getErrorMessage(error)}`);
    }
  };
  check(service.hostname ?? null, 'hostname', `${path}.hostname`);
  for (const [name, value] of Object.entries(service.environment ?? {})) {
    const yamlPath = `${path}.environment.${name}`;
    check(value, `env ${name}`, source.positions.has(`${path}.environment`) ? yamlPath : `${path}.env_file`);
  }
}
