import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { createProjectReader } from '../../cli/project/reader.js';
import { decodeText } from '../../lib/decode-text.js';
import { swarmError } from '../../lib/errors.js';
import { parseManifest } from '../../model/project/manifest.js';
import type { FilesetRef } from '../../proto/gen/swarm/v1/FilesetRef.js';
import type { ProjectVolume } from '../../proto/gen/swarm/v1/ProjectVolume.js';
import { makeNode, makeService, makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { describeHostMounts } from '../plan/project-files.js';
import { loadFiles } from './files.js';
import { resolveProjectFiles } from '../project-files/resolve.js';

/** A laptop with a project, and a cluster of h1 and h2 that remembers what was deployed. */
export function createProjectRig(t: TestContext, files: Record<string, string | Buffer> = {}) {
  const home = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'swarm-project-')));
  t.after(() => fs.rmSync(home, { recursive: true }));
  const folder = join(home, 'shop');
  const write = (more: typeof files): void => {
    for (const [path, content] of Object.entries(more)) {
      fs.mkdirSync(path.endsWith('/') ? join(folder, path) : dirname(join(folder, path)), { recursive: true });
      if (!path.endsWith('/')) fs.writeFileSync(join(folder, path), content);
    }
  };
  write({ './': '', ...files });
  const state = {
    specs: [] as ServiceSpec[],
    onH1: [] as string[],
    isH1Down: false,
    isDeployRole: false,
    volumes: [] as ProjectVolume[],
    /** Those that the store does not know. */
    unrecorded: [] as ProjectVolume[],
    revisions: [] as object[],
  };
  const manifests = new Map<string, string>();
  const cluster = {
    listServices: () => ({ services: state.specs.map((spec) => ({ service: makeService({ spec }) })) }),
    listVolumes: () => ({ volumes: state.volumes.filter(({ has_data }) => has_data) }),
    listNodes: () => ({ nodes: ['h1', 'h2'].map((id) => makeNode({ id, description: { hostname: id } })) }),
    findProjectVolumes: ({ names }: { names: string[] }) => ({
      wanted: [],
      written_volumes: [],
      volumes: [...state.volumes, ...state.unrecorded].filter(({ name }) => names.includes(name)),
    }),
    listStackRevisions: () => ({ revisions: state.revisions }),
    measureHostFolder: ({ path }: { path: string }) => ({
      node_id: 'h1',
      is_file: fs.statSync(path).isFile(),
      bytes: 1,
      free_bytes: 1e9,
    }),
    previewFileset: ({ fileset }: { fileset: FilesetRef }) => ({ manifest: manifests.get(fileset.digest) ?? '' }),
    findHostPaths: ({ paths }: { paths: string[] }) => {
      if (state.isDeployRole)
        throw swarmError('ACCESS_REFUSED', { what: 'it', needed: 'admin', name: 'ci', role: 'deploy' });
      const holders = (path: string) => (state.onH1.includes(path) && !state.isH1Down ? ['h1'] : []);
      return {
        paths: paths.map((path) => ({ path, node_ids: holders(path) })),
        unanswered_node_ids: state.isH1Down ? ['h1'] : [],
      };
    },
  };
  /** `services`: their keys besides the image, in flow style. */
  async function deploy(services: Record<string, string>, top = '', isRemote = true, flags = {}) {
    const text = `services:\n${Object.entries(services)
      .map(([key, keys]) => `  ${key}: {image: b, ${keys}}\n`)
      .join('')}${top}`;
    const { project } = loadFiles({ 'a.yml': text }, { workingDir: folder, isRemote, env: { PWD: folder } });
    const reader = createProjectReader(
      { readFile: (path) => (decodeText(fs.readFileSync(path)) as { text: string }).text },
      folder,
    );
    const resolved = await resolveProjectFiles({ cluster, call: {} } as never, {
      stack: 'shop',
      project,
      reader,
      isRemote,
      ...flags,
    });
    for (const { digest, manifest } of resolved.filesets) manifests.set(digest, manifest);
    const before = state.specs;
    state.specs = resolved.convert(project).services.map(makeServiceSpec);
    return {
      restarts: JSON.stringify(before) !== JSON.stringify(state.specs),
      staying: state.specs.flatMap((spec, i) => describeHostMounts(spec, before[i], resolved.onHosts)),
      warnings: resolved.warnings.join('\n'),
      mounts: state.specs.flatMap(mountLines).map((line) => line.replace(folder, '$PWD')),
      sent: resolved.filesets.flatMap(({ manifest }) => [...parseManifest(manifest).keys()].filter(Boolean)),
    };
  }
  return { home, folder, write, state, deploy };
}

function mountLines({ name, task_template: { container_spec: spec } }: ServiceSpec): string[] {
  const copies = spec.project_mounts.filter(({ target }) => target).map(({ target, path }) => `${target} copy ${path}`);
  const mounts = spec.mounts.map(({ type, source, target, read_only, volume_options }) => {
    const { is_data, is_bound } = spec.project_mounts.find(({ volume }) => volume === source) ?? {};
    const words = [
      target,
      type,
      source,
      volume_options?.subpath,
      read_only && 'ro',
      is_data && 'data',
      is_bound && 'bound',
    ];
    return words.filter(Boolean).join(' ');
  });
  return [...copies, ...mounts].map((line) => `${name.replace('shop_', '')} ${line}`);
}
