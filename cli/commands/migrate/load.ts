/** `swarm migrate load`: recreates in this swarm the objects that `swarm migrate save` has read from a Docker Swarm. */
import { Option } from 'commander';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { encodeConsent, type ConsentOptions } from '../../../model/questions/consent.js';
import { QUESTION_CODES } from '../../../lib/errors/questions.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { createAliasOption } from '../../flags/scripting.js';
import { decodeSwarm } from '../../migrate/docker-swarm.js';
import { describeNetworkSpec } from '../../migrate/networks.js';
import { planMigration, type ExistingObjects, type MigrationPlan } from '../../migrate/plan.js';
import { findRegistryAuth } from '../../registry-auth.js';
import { renderTable } from '../../render/table.js';
import { joinLines } from '../../render/escape.js';
import { resolveReferences } from '../service/prepare.js';
import { addWaitOptions, waitForConvergence, type WaitFlags } from '../await-services.js';
import { addConsentOptions } from '../consent.js';
import { listNetworks, type AddCommand } from '../shared.js';
import { getNodeName } from '../../../model/node/name.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning } from '../../render/warning.js';

const BYTES_MAX = limits.saved_swarm_bytes_max;

interface Options extends WaitFlags, ConsentOptions {
  plan?: boolean;
  withRegistryAuth?: boolean;
}

/** The services have run with these settings in the Docker Swarm. Only their data may be another here. */
const SETTLED_QUESTIONS = QUESTION_CODES.filter((code) => code !== 'OLDER_DATA' && code !== 'EMPTY_DATA');

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<file>', 'file that "swarm migrate save" wrote')
    .option('--plan', 'Show what would be created, and create nothing')
    .addOption(createAliasOption('--dry-run', 'plan'));
  command.addOption(new Option('--with-registry-auth', 'Send registry authentication details to the nodes'));
  addConsentOptions(addWaitOptions(command)).addHelpText(
    'after',
    `
Run this on a manager of the new swarm, after the hosts have joined. Objects whose names already exist here stay as they
are, so you can run the command again. Only the ingress network of "swarm init" is replaced, if that of the Docker Swarm
was different.

Examples:
  swarm migrate load --plan swarm.json
  swarm migrate load swarm.json`,
  );
  command.action(
    app.action<Options>(async ([file = ''], options) => {
      const { io } = app;
      const bytes = file === '-' ? await io.readStdinBytes(BYTES_MAX + 1) : io.readBytes(file, BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX)
        throw swarmError('FILE_UNREADABLE', { path: file, detail: `it is larger than ${BYTES_MAX} bytes` });
      const saved = decodeSwarm(bytes, file);
      const plan = planMigration(saved, await readClusterState(app));
      io.err(joinLines(plan.warnings.map((warning) => formatWarning(createWarning('migration_difference', warning)))));
      const steps = buildSteps(app, plan, options);
      if (steps.length === 0) io.err('Nothing to create: everything in the file already exists here.\n');
      if (options.plan) {
        if (steps.length > 0) io.out(renderTable(['KIND', 'NAME', 'DETAILS'], steps.map(toTableRow)));
        return exitCodes.done;
      }
      return runSteps(app, steps, options);
    }),
  );
};

interface MigrationStep {
  kind: 'removal' | 'network' | 'secret' | 'config' | 'labels' | 'service';
  name: string;
  details: string;
  /** Resolves to the id of the object. */
  run: () => Promise<string>;
}

const SUCCESS_MESSAGES: Readonly<Record<MigrationStep['kind'], string>> = {
  removal: 'Removed network',
  network: 'Created network',
  secret: 'Created secret',
  config: 'Created config',
  labels: 'Labelled node',
  service: 'Created service',
};

const toTableRow = ({ kind, name, details }: MigrationStep): string[] => [kind, name, details];

/**
 * Returns the steps in dependency order. A planned service has a `host` if it must run on that host, where its data is.
 */
function buildSteps(app: App, plan: MigrationPlan, options: Options): MigrationStep[] {
  const { cluster } = app;
  return [
    ...(plan.oldIngress ? [plan.oldIngress] : []).map(({ id, spec: { name } }): MigrationStep => {
      const run = () => cluster.removeNetwork({ ref: id }).then(() => id);
      return { kind: 'removal', name, details: 'the ingress network of "swarm init", which is replaced', run };
    }),
    ...plan.networks.map((spec): MigrationStep => {
      const details = describeNetworkSpec(spec);
      const run = async () => (await cluster.createNetwork({ spec })).id;
      return { kind: 'network', name: spec.name, details, run };
    }),
    ...plan.secrets.map((spec): MigrationStep => {
      const run = async () => (await cluster.createSecret({ spec })).id;
      return { kind: 'secret', name: spec.name, details: '', run };
    }),
    ...plan.configs.map((spec): MigrationStep => {
      const run = async () => (await cluster.createConfig({ spec })).id;
      return { kind: 'config', name: spec.name, details: '', run };
    }),
    ...plan.labels.map(({ node, labels }): MigrationStep => {
      const details = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
      const spec = { ...node.spec, labels: { ...node.spec.labels, ...labels } };
      const run = async () => (await cluster.updateNode({ ref: node.id, version: node.version.index, spec })).id;
      return { kind: 'labels', name: getNodeName(node), details: details.join(', '), run };
    }),
    ...plan.services.map(({ spec, host }): MigrationStep => {
      const { image } = spec.task_template.container_spec;
      const details = host === undefined ? image : `${image}, on ${host} with its data`;
      const run = async () =>
        (
          await cluster.createService({
            spec: await resolveSpec(app, spec, options),
            docker_semantics: true,
            ...encodeConsent({ accept: [...SETTLED_QUESTIONS, ...(options.accept ?? [])] }),
          })
        ).id;
      return { kind: 'service', name: spec.name, details, run };
    }),
    ...plan.refusals.map(({ name, why }): MigrationStep => {
      const run = () => Promise.reject(swarmError('USAGE', { why }));
      return { kind: 'service', name, details: `refused: ${why}`, run };
    }),
  ];
}

/** Fills in the ids that secrets and configs have in this swarm, and the user's registry credentials. */
async function resolveSpec(app: App, spec: ServiceSpec, { withRegistryAuth }: Options): Promise<ServiceSpec> {
  await resolveReferences(app, spec);
  const container = spec.task_template.container_spec;
  const registry_auth = withRegistryAuth ? await findRegistryAuth(app.io, container.image) : '';
  if (registry_auth !== '') container.pull_options = { registry_auth };
  return spec;
}

/** Reports each step that fails, and continues with the next step. */
async function runSteps(app: App, steps: readonly MigrationStep[], flags: WaitFlags): Promise<ExitCode> {
  const services: { id: string; name: string }[] = [];
  let failed = 0;
  for (const { kind, name, run } of steps) {
    try {
      const id = await run();
      if (kind === 'service') services.push({ id, name });
      app.io.out(joinLines([`${SUCCESS_MESSAGES[kind]} ${name}`]));
    } catch (error) {
      failed++;
      app.io.err(joinLines([`Error: ${kind} ${name}: ${getErrorMessage(error)}`]));
    }
  }
  const code = await waitForConvergence(app, { services, hint: 'swarm service ls' }, flags);
  if (failed > 0) app.io.err(`${failed} of ${steps.length} steps failed. Fix the cause, and run this command again.\n`);
  return code === exitCodes.done && failed > 0 ? exitCodes.failed : code;
}

async function readClusterState(app: App): Promise<ExistingObjects> {
  const { cluster } = app;
  const [{ nodes }, networks, { secrets }, { configs }, { services }] = await Promise.all([
    cluster.listNodes({}),
    listNetworks(app),
    cluster.listSecrets({}),
    cluster.listConfigs({}),
    cluster.listServices({}),
  ]);
  const toNameSet = (objects: readonly { spec: { name: string } | null }[]): Set<string> =>
    new Set(objects.map(({ spec }) => spec?.name ?? ''));
  const existingServices = services.map(({ service }) => service);
  /** The main ingress network. An `extension` is a further network that only adds addresses to it. */
  const ingress = networks.find(({ spec }) => spec.ingress && !spec.extension);
  const isInUse = existingServices.some(({ spec }) =>
    spec.endpoint_spec?.ports.some((port) => port.publish_mode === 'ingress'),
  );
  return {
    nodes,
    ingress: ingress && { network: ingress, isInUse },
    networks: toNameSet(networks),
    secrets: toNameSet(secrets),
    configs: toNameSet(configs),
    services: toNameSet(existingServices),
  };
}
