/**
 * This node's WireGuard device and its key. tunnels/ decides about its peers.
 *
 * The private key is in the kernel while the device exists, so that connections survive a restart of swarmd. It is
 * never stored on disk, so a host has a new key after each boot. If the kernel has no WireGuard, the program
 * wireguard-go creates an equivalent device.
 */
import { generateKeyPairSync } from 'node:crypto';
import { messageOf, SwarmError, swarmError } from '../../lib/errors.js';
import { setKeyCommand } from '../../lib/wireguard.js';
import { wireguardKey } from '../../proto/check.js';
import { tunnelAddressOf } from '../../model/network/encryption.js';
import { output, outputIfAny, runs, startDaemon, type Commands } from './commands.js';
import { line } from '../../host/network/line.js';
import { WIREGUARD } from '../../host/network/names-of-devices.js';
import { answerOf, type Device } from './readback.js';

interface KeyPair {
  private: string;
  public: string;
}

/** If an administrator has turned IPv6 off for new devices, this device needs it turned on. */
const HAS_IPV6 = `net.ipv6.conf.${WIREGUARD}.disable_ipv6=0`;

/** The system limits the length of a command line. */
const PEERS_AT_ONCE = 1000;

const VERSION = ['wg', '--version'];
const MISSING = 'this program is missing: install wireguard-tools';

export interface WantedTunnel {
  port: number;
  mtu: number;
}

export class Wireguard {
  readonly #commands: Commands;
  #keys: KeyPair | undefined;
  /** The public key from the device's alias, for when `wg` cannot read the keys. */
  #label = '';
  #problem = '';
  #looking: Promise<void> | undefined;

  constructor(commands: Commands) {
    this.#commands = commands;
  }

  /** In base64. "" if this node cannot encrypt, or this is not known yet. */
  get publicKey(): string {
    return this.#keys?.public ?? this.#label;
  }
  /** This node's address within the tunnel. */
  get address(): string | undefined {
    return this.#keys && tunnelAddressOf(this.#keys.public);
  }
  /** Why no further task can use the tunnel; "" if tasks can. */
  get problem(): string {
    return this.#problem;
  }

  /** Loads or generates the keys, unless they are known. Returns whether this node can encrypt. */
  async look(): Promise<boolean> {
    if (this.#keys) return true;
    this.#looking ??= this.#look().finally(() => (this.#looking = undefined));
    await this.#looking;
    return this.#keys !== undefined;
  }

  /**
   * Like `ensureKeys`, but also checks that the program `wg` still runs, because somebody may have removed it. An
   * existing tunnel keeps working without the program.
   */
  async lookAgain(): Promise<void> {
    if (!(await this.look())) return;
    const hasTool = await runs(this.#commands, VERSION);
    if (hasTool !== undefined) this.#problem = hasTool ? '' : messageOf(failed(MISSING));
  }

  /** Creates or repairs the device. Returns whether that was necessary. */
  async keep(wanted: WantedTunnel, devices: readonly Device[]): Promise<boolean> {
    try {
      const isNew = await this.#keep(wanted, devices);
      this.#problem = '';
      return isNew;
    } catch (error) {
      await this.lookAgain();
      if (this.#problem !== '') throw failed(MISSING, error);
      if (!messageOf(error).includes('Address already in use')) throw error;
      throw failed(`another program uses UDP port ${wanted.port}: "ss -ulnp" shows which`, error);
    }
  }
  async #keep({ port, mtu }: WantedTunnel, devices: readonly Device[]): Promise<boolean> {
    const { address } = this;
    if (!this.#keys || address === undefined) throw failed(this.#problem);
    const found = devices.find(({ name }) => name === WIREGUARD);
    if (!found) await this.#create();
    const state = found && readTunnel(await output(this.#commands, ['wg', 'show', WIREGUARD, 'dump']));
    const isSet = state?.privateKey === this.#keys.private && state.port === port;
    if (!isSet) {
      await this.#setKey(this.#keys, ['listen-port', String(port)]);
      await output(this.#commands, ['ip', 'link', 'set', 'dev', WIREGUARD, 'alias', this.#keys.public]);
    }
    if (isSet && found?.isUp && found.mtu === mtu && found.addresses.includes(`${address}/64`)) return false;
    await output(this.#commands, ['sysctl', '-q', '-w', HAS_IPV6]);
    const lines = [
      line`link set dev ${WIREGUARD} mtu ${mtu} addrgenmode none up`,
      line`address replace ${address}/64 dev ${WIREGUARD} nodad`,
    ];
    await output(this.#commands, ['ip', '-batch', '-'], lines.join('\n') + '\n');
    return true;
  }

  /** Returns undefined if the device is not set up, or `wg` fails. `ensureDevice` reports why. */
  async read(): Promise<TunnelState | undefined> {
    if (!this.#keys) return undefined;
    try {
      const state = readTunnel(await output(this.#commands, ['wg', 'show', WIREGUARD, 'dump']));
      return state.publicKey === this.#keys.public ? state : undefined;
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      return undefined;
    }
  }
  /** `changes` has the arguments of `wg set` for each peer. */
  async setPeers(changes: readonly string[][]): Promise<void> {
    for (let at = 0; at < changes.length; at += PEERS_AT_ONCE)
      await output(this.#commands, ['wg', 'set', WIREGUARD, ...changes.slice(at, at + PEERS_AT_ONCE).flat()]);
  }

  async #look(): Promise<void> {
    try {
      if ((await outputIfAny(this.#commands, VERSION)) === undefined) throw failed(MISSING);
      this.#keys = (await this.#kept()) ?? (await this.#tried());
      this.#problem = '';
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      this.#problem = messageOf(error);
      this.#label = await this.#labelled();
    }
  }
  /**
   * Returns the public key that an earlier swarmd stored as the device's alias. The tunnel keeps working if `wg` is
   * missing. But if this node stopped reporting its key, the other nodes would remove it, and running tasks would be
   * cut off.
   */
  async #labelled(): Promise<string> {
    try {
      const { code, stdout } = await this.#commands.run(['ip', '-json', 'link', 'show', 'dev', WIREGUARD]);
      const read = ([link]: { ifalias?: string }[]): string => link?.ifalias ?? '';
      const label = code === 0 ? answerOf('ip link', stdout, [], read) : '';
      return wireguardKey(label, '') ? '' : label;
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      return '';
    }
  }
  /**
   * Returns the keys of the device that an earlier swarmd has created. A device without a key was never finished, and
   * is deleted.
   */
  async #kept(): Promise<KeyPair | undefined> {
    const { code, stdout } = await this.#commands.run(['wg', 'show', WIREGUARD, 'dump']);
    if (code !== 0) return undefined;
    const { privateKey, publicKey } = readTunnel(stdout);
    if (isKey(privateKey) && isKey(publicKey)) return { private: privateKey, public: publicKey };
    await this.#delete();
    return undefined;
  }
  /** Returns new keys, if the device can be created, and can have an address and a key. */
  async #tried(): Promise<KeyPair> {
    const keys = newKeys();
    await this.#create();
    try {
      await output(this.#commands, ['sysctl', '-q', '-w', HAS_IPV6]);
      await this.#setKey(keys);
    } finally {
      await this.#delete();
    }
    return keys;
  }
  async #setKey(keys: KeyPair, settings: readonly string[] = []): Promise<void> {
    const { code, stderr } = await this.#commands.run(setKeyCommand(WIREGUARD, settings), `${keys.private}\n`);
    if (code !== 0) throw failed(`cannot set the key: ${stderr.trim() || `exit code ${String(code)}`}`);
  }
  async #delete(): Promise<void> {
    await output(this.#commands, ['ip', 'link', 'delete', 'dev', WIREGUARD]);
  }
  async #create(): Promise<void> {
    const { code, stderr } = await this.#commands.run(['ip', 'link', 'add', WIREGUARD, 'type', 'wireguard']);
    if (code === 0) return;
    const why = `the kernel cannot make a WireGuard device (${stderr.trim()})`;
    try {
      if (await startDaemon(this.#commands, ['wireguard-go', WIREGUARD])) return;
    } catch (error) {
      // The output of wireguard-go says little about failures, and much about other things.
      throw swarmError(
        'COMMAND_FAILED',
        { command: 'wireguard-go', detail: `it needs /dev/net/tun, and ${why}` },
        { cause: error },
      );
    }
    throw failed(`${why}, and there is no program wireguard-go`);
  }
}

const failed = (detail: string, cause?: unknown): SwarmError =>
  swarmError('COMMAND_FAILED', { command: 'wg', detail }, { cause });

function newKeys(): KeyPair {
  const { d = '', x = '' } = generateKeyPairSync('x25519').privateKey.export({ format: 'jwk' });
  const standard = (base64url: string): string => Buffer.from(base64url, 'base64url').toString('base64');
  return { private: standard(d), public: standard(x) };
}

/** `wg` prints "(none)" if there is no key. */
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
export function readTunnel(text: string): TunnelState {
  const [own = '', ...rest] = text.trimEnd().split('\n');
  const [privateKey = '', publicKey = '', port = '0'] = own.split('\t');
  const peers = rest.map((peer): [string, WireguardPeer] => {
    const [key = '', , endpoint = '', allowed = '', handshake = '0', received, sent, keepalive = ''] = peer.split('\t');
    const counters = { received: Number(received), sent: Number(sent) };
    return [key, { endpoint, allowed, keepalive, hasHandshake: handshake !== '0', ...counters }];
  });
  return { privateKey, publicKey, port: Number(port), peers: new Map(peers) };
}
