/** Mistakes for the world `directories` to find. */
import type { ClusterMutation } from './cluster-mutation.js';

const SHARING = 'model/directories/sharing.ts';
const OLDER_DATA = 'model/directories/older-data.ts';
const ONE_SERVER = ['one server per directory'];
const NO_OLDER_DATA = ['no silent switch to older data'];

const mistakes: readonly ClusterMutation[] = [
  {
    title: 'starts a renamed service beside the old one on its directory',
    file: SHARING,
    find: 'a.mayConflict && b.mayConflict',
    replace: 'a.mayConflict && b.mayConflict && (own.stack !== other.stack || own.service === other.service)',
    rules: ONE_SERVER,
    seed: 2,
  },
  {
    title: "starts a second stack's server on the folder of the first",
    file: SHARING,
    find: '!areOverlapping(resolveLinks(a.directory, node), resolveLinks(b.directory, node))',
    replace:
      '!areOverlapping(resolveLinks(a.directory, node), resolveLinks(b.directory, node)) || ' +
      '(isHostFolder(a.directory) && own.stack && other.stack && own.stack !== other.stack)',
    rules: ONE_SERVER,
    seed: 56,
  },
  {
    title: 'takes a symbolic link for another folder',
    file: SHARING,
    find: 'real ? parseHostPath(real) : directory',
    replace: 'directory',
    rules: ONE_SERVER,
    seed: 98,
  },
  {
    title: 'gives a directory to a waiting server between two tasks of its service',
    file: 'manager/rules/placement/directory-requirement.ts',
    find: 'this.#mayReturn(service, node)',
    replace: 'false',
    rules: ['the running server wins'],
    seed: 12,
  },
  {
    title: 'takes a reader for a second server',
    file: SHARING,
    find: 'isWritable && !isTemporary',
    replace: '!isTemporary',
    rules: ['legitimate sharing works', 'the stack starts'],
    seed: 2,
  },
  {
    title: 'returns to the original of a converted folder after a restore of the managers',
    file: OLDER_DATA,
    find: '!isWritable || hasOnlyProjectFiles',
    replace: '!isWritable || project !== undefined',
    rules: NO_OLDER_DATA,
    seed: 37,
  },
  {
    title: 'rolls back across a renamed volume without asking',
    file: 'manager/rules/directories/older-data.ts',
    find: 'stored && hasSameDirectories(stored.spec, spec)',
    replace: 'stored && (hasSameDirectories(stored.spec, spec) || !listWritableDirectories(spec).some(isHostFolder))',
    rules: NO_OLDER_DATA,
    seed: 4,
  },
];

export const directoryMutations = mistakes.map((mistake): ClusterMutation => ({ ...mistake, world: 'directories' }));
