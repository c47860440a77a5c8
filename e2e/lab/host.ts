import { spawn, type StdioOptions } from 'node:child_process';
import {
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from 'node:fs';
import { request } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { must as present } from '../../lib/assert.js';
import { DAEMON_FLAGS } from '../../host/daemon-flags.js';
import { getErrorMessage } from '../../lib/errors.js';
import { cgroupFiles, createCgroups } from './cgroups.js';
import { LOCAL_IMAGE } from './image.js';
import type { ProcessId } from './processes.js';
import { CHECKOUT, mainFile } from './programs.js';
import { bootId, hasErrno, processStat } from './processes.js';
import { must, PATH, shellWord, until } from './run.js';
import { layOut } from './software.js';
import { hostDir, labDir, type Wiring } from './state.js';
import { buildStartCommand, renderDefaultUnit, type UnitChanges } from './unit.js';

const SCRIPTS = join(CHECKOUT, 'e2e/lab');
export const GATEWAY = '10.77.0.254';
export const MAIN_BRIDGE = 'br0';
export const addressOf = (index: number): string => `10.77.0.${index + 1}`;

/** Starts the process that owns the namespaces of a host, a router or the switch. Resolves when they are ready. */
export async function startInit(lab: string, host: string): Promise<ProcessId> {
  const dir = hostDir(lab, host);
  mkdirSync(dir, { recursive: true });
  const args = [join(SCRIPTS, 'host-start.sh'), host, dir, ...createCgroups(lab, host)];
  const errors = openSync(join(dir, 'host.log'), 'a');
  const stdio: StdioOptions = ['ignore', 'pipe', errors];
  const child = spawn('bash', args, { detached: true, stdio, cwd: '/', env: { ...process.env, PATH } });
  closeSync(errors);
  const output = present(child.stdout, 'the pipe from the host');
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code) => {
      reject(
        new Error(`host ${host} did not start (exit code ${code}): ${readFileSync(join(dir, 'host.log'), 'utf8')}`),
      );
    });
    createInterface({ input: output }).once('line', (line) => {
      const [, pid, start] = line.split(' ');
      output.destroy();
      child.removeAllListeners('exit').unref(); // from now on, the lab checks whether the host is running
      resolve({ pid: Number(pid), start: Number(start), boot: bootId() });
    });
  });
}

/** The registry of a lab host has no certificate. */
const ENGINE = { 'log-level': 'warn', 'insecure-registries': ['10.77.0.0/24'] };
/**
 * From version 29.5 on, engines give each container a time namespace. runc supports that since 1.2, and the machine's
 * runc may be older.
 */
const WITH_OLD_RUNC = { features: { 'time-namespaces': false } };

export interface Furniture {
  /** The names of all hosts of the lab. */
  hosts: readonly string[];
  /** Additional configuration of the host's engine. */
  engine?: object | undefined;
  /** Folders with programs that take precedence over those of the machine. */
  programs: readonly string[];
}

/**
 * Engines and managers ask Docker Hub about every image whose name has no registry. In the lab, its names belong to the
 * switch, which refuses each connection. A registry mirror would not do, since engines fall back to Docker Hub.
 */
const DOCKER_HUB_NAMES = ['docker.io', 'index.docker.io', 'registry-1.docker.io', 'auth.docker.io'];

/** Creates the content of a host's private folders, once before its first start. */
export function furnish(lab: string, host: string, { hosts, engine = {}, programs }: Furniture): void {
  const dir = hostDir(lab, host);
  layOut(join(dir, 'sbin'), programs);
  for (const folder of ['var-lib', 'bin']) mkdirSync(join(dir, folder), { recursive: true });
  const lines = hosts.map((name, index) => `${addressOf(index)} ${name}\n`);
  writeFileSync(join(dir, 'hosts'), `127.0.0.1 localhost\n${lines.join('')}${GATEWAY} ${DOCKER_HUB_NAMES.join(' ')}\n`);
  // Nothing listens at this address, so lookups are refused at once. Without an answer, each would take ten seconds.
  writeFileSync(join(dir, 'resolv.conf'), `nameserver ${GATEWAY}\n`);
  const hasRunc = programs.some((folder) => existsSync(join(folder, 'runc')));
  writeFileSync(join(dir, 'engine.json'), JSON.stringify({ ...ENGINE, ...(!hasRunc && WITH_OLD_RUNC), ...engine }));
  install(lab, host);
}

/**
 * Puts `swarm` and `swarmd` into a host's PATH: those in the folder `release` (release.ts), or else those of this
 * checkout. A daemon that runs is not affected.
 */
export function install(lab: string, host: string, release?: string): void {
  const dir = hostDir(lab, host);
  const node = existsSync(join(dir, 'sbin/node')) ? realpathSync(join(dir, 'sbin/node')) : process.execPath;
  for (const [program, main, flags, prelude] of [
    // Without the dashes, Node.js would treat the command's `--env-file` as its own option.
    ['swarm', mainFile('cli', release), ['--'], ''],
    // The shell sets PWD, which a service does not have.
    ['swarmd', mainFile('node', release), DAEMON_FLAGS, 'unset PWD\n'],
  ] as const) {
    const command = [node, ...flags, main].map(shellWord).join(' ');
    writeFileSync(join(dir, 'bin', program), `#!/bin/sh\n${prelude}exec ${command} "$@"\n`);
    chmodSync(join(dir, 'bin', program), 0o755);
  }
}

/** A host that is switched on. */
export interface RunningHost extends Wiring {
  lab: string;
  name: string;
  init: ProcessId;
}

/**
 * Returns the command line that runs `argv` inside the host, in the checkout's folder, with `swarm` and `swarmd` in
 * PATH.
 */
export function inHost({ lab, name, init }: RunningHost, argv: readonly string[]): string[] {
  const path = `PATH=/run/lab/bin:/usr/local/sbin:${PATH}`;
  const enter = ['bash', join(SCRIPTS, 'host-enter.sh'), String(init.pid), ...cgroupFiles(lab, name), '--'];
  return [...enter, 'env', '-C', CHECKOUT, path, ...argv];
}

/**
 * Returns the command line that runs `argv` in a host as a user other than root. The user may read every file, because
 * the checkout or Node.js may be in a folder that only root can enter. It has no other privileges.
 */
export function asUser(argv: readonly string[]): string[] {
  const reading = ['--inh-caps=+dac_read_search', '--ambient-caps=+dac_read_search'];
  return ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups', ...reading, '--', ...argv];
}

/** Returns the command line that runs `argv` in the network namespace of the switch, or of a router. */
export function inSwitch(init: ProcessId, argv: readonly string[]): string[] {
  return ['nsenter', '--target', String(init.pid), '--net', '--', ...argv];
}

/** Like `inSwitch`, for a daemon: it ends with the lab. */
export function ownedBySwitch(lab: string, init: ProcessId, argv: readonly string[]): string[] {
  return ['bash', join(SCRIPTS, 'host-enter.sh'), String(init.pid), ...cgroupFiles(lab, 'switch'), '--', ...argv];
}

/**
 * Returns the same hardware address at every boot, as for a real machine. Peers that remember it find the host again at
 * once.
 */
function cardAddress(ip: string): string {
  const bytes = ip.split('.').map((part) => Number(part).toString(16).padStart(2, '0'));
  return ['02', '42', ...bytes].join(':');
}

/** Gives a host its network card and connects it to the switch. */
export async function plugIn(theSwitch: ProcessId, host: RunningHost): Promise<void> {
  const port = [
    `link add ${host.name} type veth peer name eth0 address ${cardAddress(host.address)} netns ${host.init.pid}`,
    `link set ${host.name} master ${host.bridge} up`,
  ];
  await must(inSwitch(theSwitch, ['ip', '-batch', '-']), { input: port.join('\n') });
  const card = [`address add ${host.address}/24 dev eth0`, 'link set eth0 up', `route add default via ${host.gateway}`];
  await must(inHost(host, ['ip', '-batch', '-']), { input: card.join('\n') });
}

/** Starts a daemon in the host. Its output goes to NAME.log and its pid to NAME.pid in the host's folder. */
export async function startDaemon(host: RunningHost, name: string, argv: readonly string[]): Promise<void> {
  await must(inHost(host, ['bash', join(SCRIPTS, 'background.sh'), name, ...argv]));
}

/** Starts the host's swarmd as its systemd unit would. On a bare host, that is the one which a scenario has installed. */
export async function startSwarmd(host: RunningHost, changes: UnitChanges): Promise<void> {
  const isBare = !existsSync(join(hostDir(host.lab, host.name), 'bin/swarmd'));
  const unit = renderDefaultUnit(isBare ? 'swarmd' : '/run/lab/bin/swarmd');
  await must(inHost(host, buildStartCommand(unit, changes)));
}

export async function startEngine(host: RunningHost, launcher: readonly string[] = []): Promise<void> {
  const flags = ['--config-file', '/run/lab/engine.json', '-H', 'unix:///run/docker.sock'];
  await startDaemon(host, 'engine', [...launcher, 'dockerd', ...flags]);
  try {
    await until('the engine answers', () => answers(engineSocket(host.init)), { everyMs: 50 });
  } catch (error) {
    const log = tail(join(hostDir(host.lab, host.name), 'engine.log'));
    throw new Error(`host ${host.name}: ${getErrorMessage(error)}. Its log ends:\n${log}`, { cause: error });
  }
}

/** An engine that does not know the setting ignores it. */
export async function checkContainerdStore(host: RunningHost): Promise<void> {
  const status = await must(inHost(host, ['docker', 'info', '--format', '{{.DriverStatus}}']));
  if (!status.includes('io.containerd.snapshotter'))
    throw new Error('this engine has no containerd image store: choose a newer one, such as "--engine trixie"');
}

/** Returns the path by which this process reaches the engine's socket, through the host's own /run. */
export const engineSocket = (init: ProcessId): string => `/proc/${init.pid}/root/run/docker.sock`;

export async function loadLocalImage(host: RunningHost): Promise<void> {
  const input = readFileSync(join(labDir(host.lab), 'busybox.tar'));
  await must(inHost(host, ['docker', 'import', '--change', 'CMD ["sh"]', '-', LOCAL_IMAGE]), { input });
}

function answers(socketPath: string): Promise<boolean> {
  return new Promise((resolve) => {
    const ping = request({ socketPath, path: '/_ping' }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    ping.once('error', () => resolve(false));
    ping.end();
  });
}

export function tail(file: string, lines = 15): string {
  if (!existsSync(file)) return '(nothing was logged)';
  return readFileSync(file, 'utf8').trimEnd().split('\n').slice(-lines).join('\n');
}

/** Whether process `pid` is running in the host. `pid` is from the host's own pid namespace. */
export function isRunningInside(init: ProcessId, pid: string): boolean {
  return processStat(join(`/proc/${init.pid}/root/proc`, pid))?.ended === false;
}

/**
 * Finds a process in the host by its command line, whether the lab or `swarm init` has started it. Returns its pid in
 * the host's own pid namespace.
 */
export function findInside(init: ProcessId, program: RegExp): string | undefined {
  const proc = `/proc/${init.pid}/root/proc`;
  return readdirSync(proc).find((pid) => {
    if (!/^\d+$/.test(pid) || !isRunningInside(init, pid)) return false;
    try {
      return program.test(readFileSync(join(proc, pid, 'cmdline'), 'utf8').replaceAll('\0', ' '));
    } catch (error) {
      if (hasErrno(error, 'ENOENT', 'ESRCH')) return false; // it has just ended
      throw error;
    }
  });
}

/** Whether a process listens on the Unix socket. */
export function accepts(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ path });
    socket.once('error', () => resolve(false));
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
  });
}
