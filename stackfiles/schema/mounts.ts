/**
 * The stack file schema for a service's volumes and tmpfs mounts, in short and long syntax. The schema is built from
 * parsers (`ValueReader`). Each turns a YAML node into a value, or reports a problem and returns undefined, and its
 * `form` describes the accepted syntax for the manual. False and empty values count as unset, unless the parser is
 * wrapped in `withZero`.
 */
import { isAbsolute, resolve } from 'node:path';
import { createWarning } from '../../model/warnings/warning.js';
import { bytes } from './deploy.js';
import { fileMode } from './objects.js';
import { getVariable } from '../origin.js';
import type { StackNode } from '../yaml/parse.js';
import { either, scalar, keywords } from './form.js';
import {
  defineReader,
  field,
  flag,
  ignored,
  reportInvalid,
  mapOrPairs,
  reportMissing,
  toMountPath,
  oneOf,
  defineLocatedReader,
  record,
  required,
  isBlankScalar,
  text,
  textOrList,
  unsupported,
  withZero,
} from './read.js';
import type { ReadFunction, ReadContext, ValueReader } from './read.js';
import { parseTmpfs, parseVolume, propagations, findWindowsPathProblem } from './short-forms.js';

function warnAboutSelinux(context: ReadContext): undefined {
  context.warnings.add(
    createWarning(
      'selinux_label',
      'The options "z" and "Z" of volumes have no effect in a stack: folders of the nodes keep their SELinux labels.',
    ),
  );
}
const selinux = defineReader<never>(keywords('z', 'Z'), (node, context) =>
  oneOf('z', 'Z')(node, context) === undefined ? undefined : warnAboutSelinux(context),
);

const bindKeys = record({
  propagation: field(
    oneOf(...propagations),
    'Whether later mounts below the folder pass between the node and the container.',
  ),
  create_host_path: field(withZero(flag), 'Creates the folder on a node that does not have it.'),
  recursive: field(
    oneOf('enabled', 'disabled', 'writable', 'readonly'),
    'Whether mounts below the folder are included, and whether `read_only` applies to them.',
  ),
  selinux: ignored(selinux, 'Folders of the nodes keep their SELinux labels.'),
});
const volumeKeys = record({
  nocopy: field(flag, 'Does not fill a new volume with the files that the image has at the target.'),
  subpath: field(text, 'Mounts only this folder of the volume.'),
  labels: field(mapOrPairs(''), 'Labels that the volume gets when a node creates it.'),
});
const tmpfsKeys = record({
  size: field(bytes, 'How much the file system can contain.'),
  mode: field(fileMode(), 'The permissions of its top folder.'),
});

const mountKeys = record({
  type: required(
    oneOf('volume', 'bind', 'tmpfs'),
    'Whether to mount a volume, a path of the node, or a file system in memory.',
  ),
  source: field(
    text,
    'A volume under the top-level `volumes`, a relative path in the project, or an absolute path on the node. A volume without it is anonymous.',
  ),
  target: required(text, 'The path in the container.'),
  read_only: field(flag, 'Forbids the container to write there.'),
  image: unsupported(),
  cluster: unsupported(),
  consistency: field(
    oneOf('consistent', 'cached', 'delegated'),
    'Passed to the engine, where it has no effect on Linux.',
  ),
  bind: field(withZero(bindKeys), 'Options for the type `bind`.'),
  volume: field(withZero(volumeKeys), 'Options for the type `volume`.'),
  tmpfs: field(withZero(tmpfsKeys), 'Options for the type `tmpfs`.'),
});
export type MountConfig = NonNullable<ReturnType<typeof mountKeys>>;

const UNSUPPORTED_TYPES = new Map([
  ['npipe', 'it is for Windows: use "bind" for a socket'],
  ['cluster', 'use a volume whose driver reaches the same data from every node'],
  ['image', 'copy the files into the image of the service ("COPY --from=IMAGE" in its Dockerfile)'],
]);

const mountForm = either(scalar('`[SOURCE:]TARGET[:OPTIONS]`'), mountKeys.form);

export const mount: ValueReader<MountConfig> = defineLocatedReader(mountForm, (node, context) => {
  const value = node.kind === 'map' ? readLongMount(node, context) : readShortMount(node, context);
  return value?.type === 'bind' ? resolveBind(value, node, context) : value;
});

const readShortMount: ReadFunction<MountConfig> = (node, context) => {
  const spec = text(node, context);
  if (spec === undefined) return undefined;
  const volume = parseVolume(spec);
  if ('error' in volume) return reportInvalid(node, context, volume.error);
  const { selinux: label, ...mount } = volume;
  if (label) warnAboutSelinux(context);
  return mount;
};

const readLongMount: ReadFunction<MountConfig> = (node, context) => {
  const type = node.kind === 'map' ? node.entries.get('type')?.value : undefined;
  const name = type?.kind === 'scalar' ? String(type.value) : '';
  const remedy = UNSUPPORTED_TYPES.get(name);
  if (type && remedy !== undefined) {
    return unsupported(`services have no mounts of type ${name}: ${remedy}`)(type, context);
  }
  const value = mountKeys(node, context);
  if (!value) return undefined;
  const reportMissingKey = (key: string): undefined => reportMissing(node, context, [key], `"${key}" must be given`);
  if (!type || isBlankScalar(type)) return reportMissingKey('type');
  if (!value.type) return undefined;
  if (!value.target) reportMissingKey('target');
  if (value.type === 'bind' && !value.source) return reportMissingKey('source');
  if (value.type === 'tmpfs' && value.source) return reportInvalid(node, context, 'a tmpfs mount has no source');
  for (const options of ['volume', 'bind', 'tmpfs'] as const) {
    if (options !== value.type && value[options]) {
      return reportInvalid(node, context, `${options} options are incompatible with type ${value.type}`);
    }
  }
  return value;
};

/** Makes the source absolute. A relative source starts at the folder of the stack file, and ~ is $HOME. */
function resolveBind(value: MountConfig, node: StackNode, context: ReadContext): MountConfig | undefined {
  const { source = '' } = value;
  const windowsProblem = findWindowsPathProblem(source);
  if (windowsProblem) return reportInvalid(node, context, windowsProblem);
  if (source.startsWith('~') && getVariable(node.origin.env, 'HOME') === undefined) {
    return reportInvalid(node, context, `cannot expand "${source}": HOME is not set`);
  }
  if (/^~[^/]/.test(source))
    return reportInvalid(node, context, `"${source}": write the whole path of that home folder`);
  const isInProject = isProjectPath(source, node, context);
  const path = toMountPath(source, node, context, isInProject);
  if (path === undefined) return undefined;
  if (isInProject) context.projectPaths.add(path);
  if (source.startsWith('~') && node.kind !== 'map') context.homePaths.add(path);
  return { ...value, source: path };
}

/**
 * Whether the source is a path of the project (the directory of the stack files), which a deploy may upload. On a
 * machine that is not a node (`isRemote`), `${PWD}/conf` can only mean the same as `./conf`. A source with a Go
 * template is a path on each node.
 */
function isProjectPath(source: string, { origin }: StackNode, { isRemote }: ReadContext): boolean {
  if (source.includes('{{') || source.startsWith('~')) return false;
  return (
    !isAbsolute(source) || (isRemote && source === resolve(source) && `${source}/`.startsWith(`${origin.folder}/`))
  );
}

/** Validates the items, and returns them unchanged, because `tmpfs` has only a short form. */
export const tmpfs: ValueReader<string[]> = defineReader(textOrList.form, (node, context) => {
  const specs = textOrList(node, context);
  for (const spec of specs ?? []) {
    const parsed = parseTmpfs(spec);
    if ('error' in parsed) return reportInvalid(node, context, parsed.error);
  }
  return specs;
});
