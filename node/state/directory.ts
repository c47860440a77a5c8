/**
 * The layout of the state directory, and the rules for what may be deleted from it.
 *
 * node.json says that this host is a member of a swarm, and in which role. It is the commit point of `init`, `join` and
 * `restore`: they write it after everything else. Before they write anything, they create the marker file `unfinished`,
 * and remove it once node.json exists. `leave` renames node.json to `unfinished` before it removes anything. So
 * whatever lies beside the marker is garbage, which the next attempt deletes. Without the marker, nothing is ever
 * deleted: a folder that has lost its node.json, in a disk repair or a bad copy, may be all that is left of a cluster.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { formatRfc3339, type Clock } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { syncFolder } from '../../lib/files.js';
import type { Log } from '../../lib/log.js';
import { CHECKOUTS_FOLDER } from '../../model/follow/folders.js';
import { restoreFromCopies, removeWithCopy, writeWithCopy } from './copies.js';

export interface NodeState {
  format: 1;
  role: 'worker' | 'manager';
  /** host:port of the cluster port; managers only */
  listenAddr: string;
  advertiseAddr: string;
  /**
   * Interface on which the advertised address was last seen. "" if it was never on one (node/address/moved-host.ts).
   */
  advertiseInterface: string;
  dataPathAddr: string;
  dataPathPort: number;
  /** host:port of every known manager, best first */
  managers: string[];
  /** This machine is a clone: its state directory was copied from another machine, which still runs as this node. */
  isCopy?: boolean;
  /**
   * Whether the managers last allowed this node to read the cluster's state, even as a worker. They check it again with
   * each read.
   */
  mayRead?: boolean;
}

const NODE_FILE = 'node.json';
const UNFINISHED_MARKER = 'unfinished';
const RAFT_FOLDER = 'raft';
const KEY_FILE = 'manager-keys.json';
/**
 * The entries of the state directory that cannot be replaced if they are lost. The managers send everything else again.
 */
const IRREPLACEABLE_ENTRIES = ['certificates', RAFT_FOLDER, KEY_FILE];
/** Holds second copies of node.json, the keys and the certificates, from which a lost file is restored. */
const SPARE_FOLDER = 'spare';
/** If none of these exists, the host is in no swarm. */
const CORE_ENTRIES = [NODE_FILE, ...IRREPLACEABLE_ENTRIES, 'agent', 'networks'];
const LOGS_FOLDER = 'logs';
const PROJECT_FILES_FOLDER = 'project-files';
/** Everything that is removed or set aside when a membership ends or is replaced. */
const MEMBERSHIP_ENTRIES = [SPARE_FOLDER, LOGS_FOLDER, PROJECT_FILES_FOLDER, ...CORE_ENTRIES];
/** Cluster backups do not contain filesets, so this folder is kept during a restore. */
const FILESETS_FOLDER = 'filesets';
/** Prefix of folders that contain the state that a restore has replaced. */
const SET_ASIDE_PREFIX = 'replaced-';

/** Returns undefined if this host is not a member. */
export async function loadNodeState(stateDir: string): Promise<NodeState | undefined> {
  const path = join(stateDir, NODE_FILE);
  let text: string;
  try {
    text = await readFile(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
  return parseNodeState(text, path);
}

export function parseNodeState(text: string, path: string): NodeState {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw swarmError('STATE_DAMAGED', { path, detail: 'not JSON' }, { cause: error });
  }
  const state = value as Partial<NodeState> | null;
  if (state?.format !== 1) {
    throw swarmError('STATE_FORMAT', { path, found: JSON.stringify(state?.format), known: 1 });
  }
  if ((state.role !== 'worker' && state.role !== 'manager') || !Array.isArray(state.managers)) {
    throw swarmError('STATE_DAMAGED', { path, detail: 'role or managers missing' });
  }
  return state as NodeState;
}

/**
 * Writes node.json and its spare copy, and removes the marker. From then on this host is a member, and needs the files
 * in the folder.
 */
export async function saveNodeState(stateDir: string, state: NodeState): Promise<void> {
  await writeWithCopy(stateDir, NODE_FILE, `${JSON.stringify(state, null, 2)}\n`);
  await rm(join(stateDir, UNFINISHED_MARKER), { force: true });
}

/** Returns the folder of the raft log, which exists only on managers. */
export const getRaftFolder = (stateDir: string): string => join(stateDir, RAFT_FOLDER);

/** Returns the folder in which the node retains its tasks' log lines. */
export const getLogsFolder = (stateDir: string): string => join(stateDir, LOGS_FOLDER);

/** Returns the folder in which a manager stores uploaded project files. */
export const getFilesetsFolder = (stateDir: string): string => join(stateDir, FILESETS_FOLDER);
/** Returns the folder with the project files that this node's tasks mount. */
export const getProjectFilesFolder = (stateDir: string): string => join(stateDir, PROJECT_FILES_FOLDER);
/** Returns the folder in which the leader checks out the commits of followed branches, while it deploys them. */
export const getCheckoutsFolder = (stateDir: string): string => join(stateDir, CHECKOUTS_FOLDER);

/** Removes the raft log of a node that stays a manager, and will get the log from the others. */
export async function removeRaftLog(stateDir: string): Promise<void> {
  await rm(getRaftFolder(stateDir), { recursive: true, force: true });
  await syncFolder(stateDir);
}

/** Removes the keys and the raft folder. Even a power failure must not bring the old log back beside a new one. */
export async function wipeRaft(stateDir: string): Promise<void> {
  await removeWithCopy(stateDir, KEY_FILE);
  await rm(getFilesetsFolder(stateDir), { recursive: true, force: true });
  await removeRaftLog(stateDir);
}

/**
 * Removes a former manager's keys. Restoring from the spare folder may have brought the key file back. If this node
 * became a manager again, it could not open that old file.
 */
export async function dropKeys(stateDir: string, log: Log): Promise<void> {
  await removeWithCopy(stateDir, KEY_FILE).catch((error: unknown) =>
    log.warn({ reason: getErrorMessage(error) }, 'cannot remove the keys of a former manager'),
  );
}

/**
 * Restores lost files from their copies in the spare folder. Call this before reading anything in the folder. Throws
 * STATE_DAMAGED.
 */
export async function repairStateDirectory(stateDir: string, log: Log): Promise<void> {
  const marker = join(stateDir, UNFINISHED_MARKER);
  if (existsSync(join(stateDir, NODE_FILE))) {
    // The daemon exited between writing node.json and removing the marker.
    if (existsSync(marker))
      await rm(marker).catch((error: unknown) =>
        log.warn({ reason: getErrorMessage(error) }, `cannot remove ${marker}`),
      );
  } else if (existsSync(marker)) return;
  const folder = join(stateDir, SPARE_FOLDER);
  if (existsSync(folder) && !CORE_ENTRIES.some((entry) => existsSync(join(stateDir, entry)))) {
    // Do not restore from a spare folder that is all that is left. A host that has left its swarm may still have one.
    log.warn({ folder }, 'this folder has keys of a swarm that this host has left: delete it');
    return;
  }
  await restoreFromCopies(stateDir, log);
}

/**
 * Whether node.json was lost by accident. If `init`, `join`, `restore` or `leave` is the reason for its absence, the
 * marker file exists.
 */
export function hasLostNodeFile(stateDir: string): boolean {
  const has = (name: string): boolean => existsSync(join(stateDir, name));
  return !has(NODE_FILE) && !has(UNFINISHED_MARKER) && IRREPLACEABLE_ENTRIES.some(has);
}

/**
 * Clears the directory for a new membership, and creates the marker file, which `saveNodeState` removes. Throws
 * STATE_IN_USE if the directory still holds a membership.
 */
export async function prepareStateDirectory(stateDir: string): Promise<void> {
  if (existsSync(join(stateDir, NODE_FILE)) || hasLostNodeFile(stateDir))
    throw swarmError('STATE_IN_USE', { dir: stateDir });
  await mkdir(stateDir, { recursive: true, mode: 0o700 });
  await writeFile(join(stateDir, UNFINISHED_MARKER), '');
  await syncFolder(stateDir);
  await removeMembershipEntries(stateDir);
}

export const formatSetAsideFolder = (stateDir: string, clock: Clock): string =>
  join(stateDir, `${SET_ASIDE_PREFIX}${formatRfc3339(clock.now()).replaceAll(':', '-')}`);

/**
 * Moves all files of a membership into a new folder, and returns that folder, or "" if there was nothing. After a crash
 * midway, the remaining files count as damaged, and the next attempt moves them too.
 */
export async function setStateAside(stateDir: string, clock: Clock): Promise<string> {
  const entries = MEMBERSHIP_ENTRIES.filter((entry) => existsSync(join(stateDir, entry)));
  if (entries.length === 0 || existsSync(join(stateDir, UNFINISHED_MARKER))) return '';
  const folder = formatSetAsideFolder(stateDir, clock);
  await mkdir(folder, { mode: 0o700 });
  for (const entry of entries) await rename(join(stateDir, entry), join(folder, entry));
  await syncFolder(folder);
  await syncFolder(stateDir);
  return folder;
}
/** Returns the folders that `setStateAside` has created. */
export async function listSetAsideFolders(stateDir: string): Promise<string[]> {
  const names = existsSync(stateDir) ? await readdir(stateDir) : [];
  return names.filter((name) => name.startsWith(SET_ASIDE_PREFIX)).map((name) => join(stateDir, name));
}

/** Deletes the membership and all state that was set aside. A crash leaves no partial member. Works on a full disk. */
export async function clearNodeState(stateDir: string): Promise<void> {
  const marker = join(stateDir, UNFINISHED_MARKER);
  if (existsSync(join(stateDir, NODE_FILE))) await rename(join(stateDir, NODE_FILE), marker);
  else await writeFile(marker, '');
  await syncFolder(stateDir);
  await removeMembershipEntries(stateDir);
  await rm(getFilesetsFolder(stateDir), { recursive: true, force: true });
  for (const folder of await listSetAsideFolders(stateDir)) await rm(folder, { recursive: true });
  await syncFolder(stateDir);
  await rm(marker);
}

async function removeMembershipEntries(stateDir: string): Promise<void> {
  for (const entry of MEMBERSHIP_ENTRIES) await rm(join(stateDir, entry), { recursive: true, force: true });
}
