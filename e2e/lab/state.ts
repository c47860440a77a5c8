import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { ProcessId } from './processes.js';
import { hasErrno, isAlive } from './processes.js';

/** Labs store here what other processes need to find them. Each has a folder with its state and its hosts. */
export const LABS_DIR = '/var/lib/swarm-lab';

const DRAFT = '.draft-'; // a lab's name never starts with a dot

/** Where a host is connected. */
export interface Wiring {
  address: string;
  gateway: string;
  /** The bridge in the switch that its port belongs to. */
  bridge: string;
}

export interface HostState extends Wiring {
  name: string;
  /** The host's first process. Undefined while the host is off. */
  init?: ProcessId;
}

export interface LabState {
  name: string;
  /** The lab ends with this process. Undefined for a lab that stays until `down`. */
  owner?: ProcessId;
  /** The process that owns the switch's network namespace. */
  switch?: ProcessId;
  hosts: HostState[];
}

export const labDir = (lab: string): string => join(LABS_DIR, lab);
export const hostDir = (lab: string, host: string): string => join(LABS_DIR, lab, host);
const stateFile = (lab: string): string => join(labDir(lab), 'lab.json');
/** Each host has its own file, because several processes may switch hosts on and off at the same time. */
const initFile = (lab: string, host: string): string => join(hostDir(lab, host), 'init.json');

/** Reserves the lab's name by creating its folder. Returns false if the name is taken. */
export function claim(state: LabState): boolean {
  const draft = join(LABS_DIR, `${DRAFT}${process.pid}-${state.name}`);
  mkdirSync(draft, { recursive: true });
  writeFileSync(join(draft, 'lab.json'), JSON.stringify(state, null, 2));
  try {
    renameSync(draft, labDir(state.name)); // never replaces a folder with content (rename(2))
    return true;
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    if (hasErrno(error, 'ENOTEMPTY', 'EEXIST')) return false;
    throw error;
  }
}

/** Removes a lab's folder. If it was the last one, also removes the parent folder. */
export function removeFolder(lab: string): void {
  // Another process may sweep the folder at the same time. rmSync returns at the first entry that it finds missing.
  while (existsSync(labDir(lab))) rmSync(labDir(lab), { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
  try {
    rmdirSync(LABS_DIR);
  } catch (error) {
    if (!hasErrno(error, 'ENOTEMPTY', 'EEXIST', 'ENOENT')) throw error;
  }
}

/** Saves everything except the hosts' first processes. */
export function saveState(state: LabState): void {
  const hosts = state.hosts.map(({ name, address, gateway, bridge }) => ({ name, address, gateway, bridge }));
  replace(stateFile(state.name), { ...state, hosts });
}
/** Saves the host's first process. Undefined means that the host is off. */
export function saveInit(lab: string, host: string, init: ProcessId | undefined): void {
  if (init) replace(initFile(lab, host), init);
  else rmSync(initFile(lab, host), { force: true });
}

/** Returns the lab's state, or undefined if it does not exist. */
export function loadState(lab: string): LabState | undefined {
  const state = read<LabState>(stateFile(lab));
  for (const host of state?.hosts ?? []) {
    const init = read<ProcessId>(initFile(lab, host.name));
    if (init) host.init = init;
  }
  return state;
}

/** Replaces a file atomically, so that readers see either the old or the new content. */
function replace(path: string, value: object): void {
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, JSON.stringify(value, null, 2));
  renameSync(temporary, path);
}

/** Returns undefined if the file is missing. Another process may be removing its lab. */
function read<T>(path: string): T | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as T;
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return undefined;
    throw error;
  }
}

/** Returns the names of all labs on this machine, including dead ones. */
export function listLabs(): string[] {
  if (!existsSync(LABS_DIR)) return [];
  const entries = readdirSync(LABS_DIR, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory() && !entry.name.startsWith(DRAFT)).map((entry) => entry.name);
}

/** Whether the lab may still be in use: its owner is alive or, if it has none, its switch is. */
export function isInUse(state: LabState): boolean {
  if (state.owner) return isAlive(state.owner);
  return state.switch !== undefined && isAlive(state.switch);
}
