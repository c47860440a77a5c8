/** `swarm image outdated`: compares what services run, and what their builds have started from, with the registries. */
import { fetchStackHistory } from '../../../client/history.js';
import { fetchStackFollows } from '../../../client/stack/follows.js';
import { SwarmError } from '../../../lib/errors.js';
import { compareNaturally } from '../../../lib/human.js';
import { parseBuiltImageStack } from '../../../model/image/built.js';
import { getImageDigest, withoutDigest, withTag } from '../../../model/image/reference.js';
import { STACK_IMAGE_LABEL, STACK_LABEL } from '../../../model/labels.js';
import type { ServiceSpec, StackRevision } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { toRawOutput } from '../../render/escape.js';
import { renderList, type ListColumn } from '../../render/list.js';
import { listServiceRows } from '../service/ls.js';
import { buildListRequest, getListFormat, type AddCommand } from '../shared.js';
import { requireStackServices } from '../stack/load.js';
import { createCredentialsLookup } from '../stack/request.js';

interface Options {
  format?: string;
  withRegistryAuth?: boolean;
}

interface ImageUse {
  service: string;
  stack: string;
  /** Without a digest. */
  image: string;
  kind: 'image' | 'base';
  /** Those of the version in use. Empty if they are not known. */
  digests: readonly string[];
  /** A file names the digest. */
  isPinned: boolean;
}

interface ImageCheck extends ImageUse {
  status: 'outdated' | 'pinned' | 'unknown';
  newest: string;
  reason: string;
}

const LOOKUPS_AT_ONCE = 8;

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[stack]', 'name of a stack (default: all services)')
    .option(
      '--format <string>',
      "Format output: 'table', 'json', 'table TEMPLATE' or a Go template such as '{{.Image}}'",
    )
    .option('--with-registry-auth', 'Look up images with your login to their registry')
    .addHelpText(
      'after',
      `
Lists each image whose tag has another digest in its registry now: those that services run, and
the bases from which their images were built. It changes nothing, and looks for no higher tag.
The status is "outdated", "pinned" if a file names the old digest, or "unknown" with a reason.

Example: see what is new, and take it
  swarm image outdated
  swarm stack follow shop --pull`,
    )
    .action(
      app.action<Options>(async ([stack], options) => {
        const checks = await checkImages(app, await listImageUses(app, stack), options);
        app.io.out(toRawOutput(renderList(checks, COLUMNS, getListFormat(options))));
        if (options.format === undefined) await printAdvice(app, checks);
      }),
    );
};

async function listImageUses(app: App, only: string | undefined): Promise<ImageUse[]> {
  const services =
    only === undefined
      ? (await listServiceRows(app, buildListRequest({}))).map(({ service }) => service)
      : await requireStackServices(app, only);
  const uses: ImageUse[] = [];
  for (const [stack, group] of Map.groupBy(services, ({ spec }) => spec.labels[STACK_LABEL] ?? '')) {
    const hasBuilds = stack !== '' && group.some(({ spec }) => isBuilt(spec));
    const history = hasBuilds
      ? await fetchStackHistory(createClusterContext(app), stack, { withServices: false })
      : null;
    uses.push(...group.flatMap(({ spec }) => listServiceImages(spec, history?.revisions ?? [])));
  }
  return uses.sort((a, b) => compareNaturally(a.service, b.service) || compareNaturally(a.image, b.image));
}

const isBuilt = ({ task_template }: ServiceSpec): boolean =>
  parseBuiltImageStack(task_template.container_spec.image) !== undefined;

/** A name with only a digest has no tag that could move. */
const hasTag = (image: string): boolean =>
  !image.includes('@') || withTag(withoutDigest(image)) === withoutDigest(image);

function listServiceImages(spec: ServiceSpec, history: readonly StackRevision[]): ImageUse[] {
  const { image, never_pull } = spec.task_template.container_spec;
  const owner = { service: spec.name, stack: spec.labels[STACK_LABEL] ?? '' };
  if (!isBuilt(spec)) {
    const isPinned = spec.labels[STACK_IMAGE_LABEL]?.includes('@') === true;
    const digests = [getImageDigest(image)].filter(Boolean);
    return never_pull || !hasTag(image)
      ? []
      : [{ ...owner, image: withoutDigest(image), kind: 'image', digests, isPinned }];
  }
  const record = history.flatMap(({ sources }) => sources?.built_images ?? []).findLast(({ name }) => name === image);
  if (!record) return [{ ...owner, image: '', kind: 'base', digests: [], isPinned: false }];
  return record.bases
    .filter(({ name }) => hasTag(name))
    .map(({ name, digests }) => ({
      ...owner,
      image: withoutDigest(name),
      kind: 'base',
      digests,
      isPinned: name.includes('@'),
    }));
}

/** Leaves out the images that are up to date. */
async function checkImages(app: App, uses: readonly ImageUse[], options: Options): Promise<ImageCheck[]> {
  const findCredentials = createCredentialsLookup(app.io, options);
  const answers = new Map<string, Promise<{ image: string; reason: string }>>();
  const lookUp = async ({ image, stack, service }: ImageUse): Promise<{ image: string; reason: string }> => {
    // The managers use the login of one of these services.
    const services = stack === '' ? [service] : uses.flatMap((use) => (use.stack === stack ? use.service : []));
    const request = { image, services, registry_auth: await findCredentials(image), dry_run: true };
    return app.cluster.resolveImage(request).catch((error: unknown) => {
      if (error instanceof SwarmError && error.code === 'STACK_REFUSED') return { image, reason: error.message };
      throw error;
    });
  };
  const check = async (use: ImageUse): Promise<ImageCheck[]> => {
    const unknown = (reason: string): ImageCheck[] => [{ ...use, status: 'unknown', newest: '', reason }];
    if (use.image === '') return unknown('the next build records its bases');
    if (use.digests.length === 0) return unknown('no registry has given its digest');
    const key = JSON.stringify([use.image, use.stack, use.stack === '' && use.service]);
    const { image, reason } = await answers.getOrInsertComputed(key, () => lookUp(use));
    const newest = getImageDigest(image);
    if (newest === '') return unknown(reason);
    return use.digests.includes(newest)
      ? []
      : [{ ...use, status: use.isPinned ? 'pinned' : 'outdated', newest, reason }];
  };
  const checks: ImageCheck[] = [];
  for (let start = 0; start < uses.length; start += LOOKUPS_AT_ONCE)
    checks.push(...(await Promise.all(uses.slice(start, start + LOOKUPS_AT_ONCE).map(check))).flat());
  return checks;
}

const COLUMNS: ListColumn<ImageCheck>[] = [
  { key: 'Service', header: 'SERVICE', value: ({ service }) => service },
  { key: 'Image', header: 'IMAGE', value: ({ image }) => image },
  { key: 'Kind', header: 'USED AS', value: ({ kind }) => kind },
  {
    key: 'Status',
    header: 'STATUS',
    value: ({ status }) => status,
    cell: ({ status, reason }) => (reason === '' ? status : `${status}: ${reason}`),
  },
  { key: 'Reason', header: 'REASON', value: ({ reason }) => reason, extra: true },
  { key: 'Digest', header: 'DIGEST', value: ({ digests }) => digests.at(-1) ?? '', extra: true },
  { key: 'NewestDigest', header: 'NEWEST DIGEST', value: ({ newest }) => newest, extra: true },
];

async function printAdvice(app: App, checks: readonly ImageCheck[]): Promise<void> {
  const outdated = checks.filter(({ status }) => status === 'outdated');
  if (outdated.length === 0) return;
  const follows = await fetchStackFollows(createClusterContext(app));
  const commands = outdated.map(({ stack, service, image }) => {
    if (stack === '') return `swarm service update --image ${image} ${service}`;
    if (follows.some(({ id }) => id === stack)) return `swarm stack follow ${stack} --pull`;
    const hasBuilds = outdated.some((other) => other.stack === stack && other.kind === 'base');
    return `swarm stack deploy ${hasBuilds ? '--build --pull ' : ''}${stack}`;
  });
  app.io.err(`To take the newer images:\n${[...new Set(commands)].map((command) => `  ${command}\n`).join('')}`);
}
