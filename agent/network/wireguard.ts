/**
 * Manages this node's WireGuard device and its key pair. The device is the tunnel that carries encrypted overlay
 * networks between nodes. Callers decide which peers it has.
 *
 * The private key is in the kernel while the device exists, so that connections survive a restart of swarmd. It is
 * never stored on disk, so a host has a new key after each boot. If the kernel has no WireGuard, the program
 * wireguard-go creates an equivalent device.
 */
import { generateKeyPairSync } from 'node:crypto';
import { getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import { buildSetKeyCommand } from '../../lib/wireguard.js';
import { wireguardKey } from '../../proto/check.js';
import { computeTunnelAddress } from '../../model/network/encryption.js';
import { runForOutput, runIfInstalled, canRun, startDaemon, type CommandRunner } from './commands.js';
import { safeLine } from '../../host/network/safe-line.js';
import { WIREGUARD_DEVICE } from '../../host/network/device-names.js';
import { parseToolOutput, type HostDevice } from './readback.js';

interface KeyPair {
  private: string;
  public: string;
}

/** If an administrator has turned IPv6 off for new devices, this device needs it turned on. */
const ENABLE_IPV6 = `net.ipv6.conf.${WIREGUARD_DEVICE}.disable_ipv6=0`;

/** The system limits the length of a command line. */
const PEERS_PER_COMMAND = 1000;

const VERSION_COMMAND = ['wg', '--version'];
const MISSING_TOOL = 'this program is missing: install wireguard-tools';

export interface DesiredTunnel {
  port: number;
  mtu: number;
}

export class WireguardDevice {
  readonly #commands: CommandRunner;
  #keys: KeyPair | undefined;
  /**
   * The public key as read from the device's interface alias (`ip link set … alias`). Used if `wg` cannot read the
   * keys.
   */
  #aliasKey = '';
  #problem = '';
  #initializing: Promise<void> | undefined;

  constructor(commands: CommandRunner) {
    this.#commands = commands;
  }

  /** In base64. "" if this node cannot encrypt, or this is not known yet. */
  get publicKey(): string {
    return this.#keys?.public ?? this.#aliasKey;
  }
  /** This node's address within the tunnel. */
  get address(): string | undefined {
    return this.#keys && computeTunnelAddress(this.#keys.public);
  }
  /** Why new tasks cannot use the tunnel, or "" if they can. */
  get problem(): string {
    return this.#problem;
  }

  /** Loads or generates the keys, unless they are known. Returns whether this node can encrypt. */
  async ensureKeys(): Promise<boolean> {
    if (this.#keys) return true;
    this.#initializing ??= this.#initKeys().finally(() => (this.#initializing = undefined));
    await this.#initializing;
    return this.#keys !== undefined;
  }

  /**
   * Like `ensureKeys`, but also checks that the program `wg` still runs, because somebody may have removed it. An
   * existing tunnel keeps working without the program.
   */
  async recheck(): Promise<void> {
    if (!(await this.ensureKeys())) return;
    const hasTool = await canRun(this.#commands, VERSION_COMMAND);
    if (hasTool !== undefined) this.#problem = hasTool ? '' : getErrorMessage(createWgError(MISSING_TOOL));
  }

  /** Creates or repairs the device. Returns whether that was necessary. */
  async ensureDevice(desired: DesiredTunnel, devices: readonly HostDevice[]): Promise<boolean> {
    try {
      const isNew = await this.#ensureDevice(desired, devices);
      this.#problem = '';
      return isNew;
    } catch (error) {
      await this.recheck();
      if (this.#problem !== '') throw createWgError(MISSING_TOOL, error);
      if (!getErrorMessage(error).includes('Address already in use')) throw error;
      throw createWgError(`another program uses UDP port ${desired.port}: "ss -ulnp" shows which`, error);
    }
  }
  async #ensureDevice({ port, mtu }: DesiredTunnel, devices: readonly HostDevice[]): Promise<boolean> {
    const { address } = this;
    if (!this.#keys || address === undefined) throw createWgError(this.#problem);
    const existingDevice = devices.find(({ name }) => name === WIREGUARD_DEVICE);
    if (!existingDevice) await this.#create();
    const state =
      existingDevice && parseTunnelDump(await runForOutput(this.#commands, ['wg', 'show', WIREGUARD_DEVICE, 'dump']));
    const isConfigured = state?.privateKey === this.#keys.private && state.port === port;
    if (!isConfigured) {
      await this.#setKey(this.#keys, ['listen-port', String(port)]);
      await runForOutput(this.#commands, ['ip', 'link', 'set', 'dev', WIREGUARD_DEVICE, 'alias', this.#keys.public]);
    }
    if (
      isConfigured &&
      existingDevice?.isUp &&
      existingDevice.mtu === mtu &&
      existingDevice.addresses.includes(`${address}/64`)
    )
      return false;
    await runForOutput(this.#commands, ['sysctl', '-q', '-w', ENABLE_IPV6]);
    const lines = [
      safeLine`link set dev ${WIREGUARD_DEVICE} mtu ${mtu} addrgenmode none up`,
      safeLine`address replace ${address}/64 dev ${WIREGUARD_DEVICE} nodad`,
    ];
    await runForOutput(this.#commands, ['ip', '-batch', '-'], lines.join('\n') + '\n');
    return true;
  }

  /** Returns undefined if the device is not set up, or `wg` fails. `ensureDevice` reports why. */
  async read(): Promise<TunnelState | undefined> {
    if (!this.#keys) return undefined;
    try {
      const state = parseTunnelDump(await runForOutput(this.#commands, ['wg', 'show', WIREGUARD_DEVICE, 'dump']));
      return state.publicKey === this.#keys.public ? state : undefined;
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      return undefined;
    }
  }
  /** `changes` has the arguments of `wg set` for each peer. */
  async setPeers(changes: readonly string[][]): Promise<void> {
    for (let offset = 0; offset < changes.length; offset += PEERS_PER_COMMAND)
      await runForOutput(this.#commands, [
        'wg',
        'set',
        WIREGUARD_DEVICE,
        ...changes.slice(offset, offset + PEERS_PER_COMMAND).flat(),
      ]);
  }

  async #initKeys(): Promise<void> {
    try {
      if ((await runIfInstalled(this.#commands, VERSION_COMMAND)) === undefined) throw createWgError(MISSING_TOOL);
      this.#keys = (await this.#readExistingKeys()) ?? (await this.#generateAndTestKeys());
      this.#problem = '';
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      this.#problem = getErrorMessage(error);
      this.#aliasKey = await this.#readKeyFromAlias();
    }
  }
  /**
   * Returns the public key that an earlier swarmd stored as the device's alias. The tunnel keeps working if `wg` is
   * missing. But if this node stopped reporting its key, the other nodes would remove it from their peers, and running
   * tasks would be cut off.
   */
  async #readKeyFromAlias(): Promise<string> {
    try {
      const { code, stdout } = await this.#commands.run(['ip', '-json', 'link', 'show', 'dev', WIREGUARD_DEVICE]);
      const getAlias = ([link]: { ifalias?: string }[]): string => link?.ifalias ?? '';
      const alias = code === 0 ? parseToolOutput('ip link', stdout, [], getAlias) : '';
      return wireguardKey(alias, '') ? '' : alias;
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      return '';
    }
  }
  /**
   * Returns the keys of the device that an earlier swarmd has created. A device without a key was never finished, and
   * is deleted.
   */
  async #readExistingKeys(): Promise<KeyPair | undefined> {
    const { code, stdout } = await this.#commands.run(['wg', 'show', WIREGUARD_DEVICE, 'dump']);
    if (code !== 0) return undefined;
    const { privateKey, publicKey } = parseTunnelDump(stdout);
    if (isKey(privateKey) && isKey(publicKey)) return { private: privateKey, public: publicKey };
    await this.#delete();
    return undefined;
  }
  /**
   * Generates keys, and tests on a temporary device that this host can create the device, enable IPv6 on it and set the
   * key. Throws if it cannot.
   */
  async #generateAndTestKeys(): Promise<KeyPair> {
    const keys = generateKeyPair();
    await this.#create();
    try {
      await runForOutput(this.#commands, ['sysctl', '-q', '-w', ENABLE_IPV6]);
      await this.#setKey(keys);
    } finally {
      await this.#delete();
    }
    return keys;
  }
  async #setKey(keys: KeyPair, settings: readonly string[] = []): Promise<void> {
    const { code, stderr } = await this.#commands.run(
      buildSetKeyCommand(WIREGUARD_DEVICE, settings),
      `${keys.private}\n`,
    );
    if (code !== 0) throw createWgError(`cannot set the key: ${stderr.trim() || `exit code ${String(code)}`}`);
  }
  async #delete(): Promise<void> {
    await runForOutput(this.#commands, ['ip', 'link', 'delete', 'dev', WIREGUARD_DEVICE]);
  }
  async #create(): Promise<void> {
    const { code, stderr } = await this.#commands.run(['ip', 'link', 'add', WIREGUARD_DEVICE, 'type', 'wireguard']);
    if (code === 0) return;
    const reason = `the kernel cannot make a WireGuard device (${stderr.trim()})`;
    try {
      if (await startDaemon(this.#commands, ['wireguard-go', WIREGUARD_DEVICE])) return;
    } catch (error) {
      // The output of wireguard-go says little about failures, and much about other things.
      throw swarmError(
        'COMMAND_FAILED',
        { command: 'wireguard-go', detail: `it needs /dev/net/tun, and ${reason}` },
        { cause: error },
      );
    }
    throw createWgError(`${reason}, and there is no program wireguard-go`);
  }
}

const createWgError = (detail: string, cause?: unknown): SwarmError =>
  swarmError('COMMAND_FAILED', { command: 'wg', detail }, { cause });

function generateKeyPair(): KeyPair {
  const { d = '', x = '' } = generateKeyPairSync('x25519').privateKey.export({ format: 'jwk' });
  const toBase64 = (base64url: string): string => Buffer.from(base64url, 'base64url').toString('base64');
  return { private: toBase64(d), public: toBase64(x) };
}

/**
 * Whether `text` is a valid key; `wg` prints "(none)" if there is no key. The validator `wireguardKey` returns the
 * problem that it finds, or undefined.
 */
const isKey = (text: string): boolean => wireguardKey(text, '') === undefined;

export interface TunnelState {
  privateKey: string;
  publicKey: string;
  port: number;
  /** By public key. */
  peers: ReadonlyMap<string, WireguardPeer>;
}

export interface WireguardPeer {
  endpoint: string;
  allowed: string;
  /** Seconds, or "off". */
  keepalive: string;
  hasHandshake: boolean;
  /** `received` and `sent` are in bytes. */
  received: number;
  sent: number;
}

/** Parses the output of `wg show DEVICE dump`: a line for the device, and one for each peer. */
export function parseTunnelDump(text: string): TunnelState {
  const [deviceLine = '', ...peerLines] = text.trimEnd().split('\n');
  const [privateKey = '', publicKey = '', port = '0'] = deviceLine.split('\t');
  const peers = peerLines.map((peer): [string, WireguardPeer] => {
    const [key = '', , endpoint = '', allowed = '', handshake = '0', received, sent, keepalive = ''] = peer.split('\t');
    const counters = { received: Number(received), sent: Number(sent) };
    return [key, { endpoint, allowed, keepalive, hasHandshake: handshake !== '0', ...counters }];
  });
  return { privateKey, publicKey, port: Number(port), peers: new Map(peers) };
}
