/** `swarm migrate load`: recreates in this swarm the objects that `swarm migrate save` has read from a Docker Swarm. */
import { Option } from 'commander';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { sameAs } from '../../flags/scripting.js';
import { decodeSwarm } from '../../migrate/docker-swarm.js';
import { networkDetails } from '../../migrate/networks.js';
import { planMigration, type Here, type MigrationPlan } from '../../migrate/plan.js';
import { registryAuth } from '../../registry-auth.js';
import { renderTable } from '../../render/table.js';
import { asLines } from '../../render/visible.js';
import { resolveReferences } from '../service/prepare.js';
import { addWaitOptions, converge, type WaitFlags } from '../await-services.js';
import { listNetworks, type AddCommand } from '../shared.js';
import { nodeName } from '../../../model/node/name.js';

const BYTES_MAX = limits.saved_swarm_bytes_max;

interface Options extends WaitFlags {
  plan?: boolean;
  withRegistryAuth?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<file>', 'file that "swarm migrate save" wrote')
    .option('--plan', 'Show what would be created, and create nothing')
    .addOption(sameAs('--dry-run', 'plan'));
  command.addOption(new Option('--with-registry-auth', 'Send registry authentication details to the nodes'));
  addWaitOptions(command).addHelpText(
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
      const plan = planMigration(saved, await lookAround(app));
      io.err(asLines(plan.warnings.map((warning) => `Warning: ${warning}`)));
      const steps = stepsOf(app, plan, options);
      if (steps.length === 0) io.err('Nothing to create: everything in the file already exists here.\n');
      if (options.plan) {
        if (steps.length > 0) io.out(renderTable(['KIND', 'NAME', 'DETAILS'], steps.map(cellsOf)));
        return exitCodes.done;
      }
      return perform(app, steps, options);
    }),
  );
};

interface Step {
  kind: 'removal' | 'network' | 'secret' | 'config' | 'labels' | 'service';
  name: string;
  details: string;
  /** Resolves to the id of the object. */
  run: () => Promise<string>;
}

const DONE: Readonly<Record<Step['kind'], string>> = {
  removal: 'Removed network',
  network: 'Created network',
  secret: 'Created secret',
  config: 'Created config',
  labels: 'Labelled node',
  service: 'Created service',
};

const cellsOf = ({ kind, name, details }: Step): string[] => [kind, name, details];

/** Returns the steps in dependency order. */
function stepsOf(app: App, plan: MigrationPlan, options: Options): Step[] {
  const { cluster } = app;
  return [
    ...(plan.oldIngress ? [plan.oldIngress] : []).map(({ id, spec: { name } }): Step => {
      const run = () => cluster.removeNetwork({ ref: id }).then(() => id);
      return { kind: 'removal', name, details: 'the ingress network of "swarm init", which is replaced', run };
    }),
    ...plan.networks.map((spec): Step => {
      const details = networkDetails(spec);
      const run = async () => (await cluster.createNetwork({ spec })).id;
      return { kind: 'network', name: spec.name, details, run };
    }),
    ...plan.secrets.map((spec): Step => {
      const run = async () => (await cluster.createSecret({ spec })).id;
      return { kind: 'secret', name: spec.name, details: '', run };
    }),
    ...plan.configs.map((spec): Step => {
      const run = async () => (await cluster.createConfig({ spec })).id;
      return { kind: 'config', name: spec.name, details: '', run };
    }),
    ...plan.labels.map(({ node, labels }): Step => {
      const details = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
      const spec = { ...node.spec, labels: { ...node.spec.labels, ...labels } };
      const run = async () => (await cluster.updateNode({ ref: node.id, version: node.version.index, spec })).id;
      return { kind: 'labels', name: nodeName(node), details: details.join(', '), run };
    }),
    ...plan.services.map(({ spec, host }): Step => {
      const { image } = spec.task_template.container_spec;
      const details = host === undefined ? image : `${image}, on ${host} with its data`;
      const run = async () => (await cluster.createService({ spec: await completed(app, spec, options) })).id;
      return { kind: 'service', name: spec.name, details, run };
    }),
  ];
}

/** Fills in the ids that secrets and configs have in this swarm, and the user's registry credentials. */
async function completed(app: App, spec: ServiceSpec, { withRegistryAuth }: Options): Promise<ServiceSpec> {
  await resolveReferences(app, spec);
  const container = spec.task_template.container_spec;
  const registry_auth = withRegistryAuth ? await registryAuth(app.io, container.image) : '';
  if (registry_auth !== '') container.pull_options = { registry_auth };
  return spec;
}

/** Reports each step that fails, and continues with the next step. */
async function perform(app: App, steps: readonly Step[], flags: WaitFlags): Promise<ExitCode> {
  const services: { id: string; name: string }[] = [];
  let failed = 0;
  for (const { kind, name, run } of steps) {
    try {
      const id = await run();
      if (kind === 'service') services.push({ id, name });
      app.io.out(asLines([`${DONE[kind]} ${name}`]));
    } catch (error) {
      failed++;
      app.io.err(asLines([`Error: ${kind} ${name}: ${messageOf(error)}`]));
    }
  }
  const code = await converge(app, { services, hint: 'swarm service ls' }, flags);
  if (failed > 0) app.io.err(`${failed} of ${steps.length} steps failed. Fix the cause, and run this command again.\n`);
  return code === exitCodes.done && failed > 0 ? exitCodes.failed : code;
}

async function lookAround(app: App): Promise<Here> {
  const { cluster } = app;
  const [{ nodes }, networks, { secrets }, { configs }, { services }] = await Promise.all([
    cluster.listNodes({}),
    listNetworks(app),
    cluster.listSecrets({}),
    cluster.listConfigs({}),
    cluster.listServices({}),
  ]);
  const names = (all: readonly { spec: { name: string } | null }[]): Set<string> =>
    new Set(all.map(({ spec }) => spec?.name ?? ''));
  const stored = services.map(({ service }) => service);
  const ingress = networks.find(({ spec }) => spec.ingress && !spec.extension);
  const isInUse = stored.some(({ spec }) => spec.endpoint_spec?.ports.some((port) => port.publish_mode === 'ingress'));
  return {
    nodes,
    ingress: ingress && { network: ingress, isInUse },
    networks: names(networks),
    secrets: names(secrets),
    configs: names(configs),
    services: names(stored),
  };
}
