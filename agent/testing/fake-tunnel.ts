/** The tool wg in memory, for tests. It supports what we use. */
import { createPrivateKey, createPublicKey } from 'node:crypto';
import type { ProgramResult } from '../network/launcher.js';

const DER = Buffer.from('302e020100300506032b656e04220420', 'hex'); // prefix of a private key for X25519 (RFC 8410)

const HANDSHAKE_AT = '1700000000';

export class FakeTunnel {
  #privateKey = '';
  #port = 0;
  /** Settings of the peers, by key. */
  readonly peers = new Map<string, { endpoint: string; allowed: string; keepalive: string }>();
  /** Keys of peers that got packets but have never answered. */
  readonly silent = new Set<string>();

  /** Makes it a new device. Silent peers stay silent. */
  reset(): void {
    [this.#privateKey, this.#port] = ['', 0];
    this.peers.clear();
  }

  /** Runs `wg show DEVICE dump` or `wg set DEVICE …`. `words`: the arguments after the device. */
  run(verb: string, words: readonly string[], input: string): ProgramResult {
    if (verb === 'show') return { code: 0, stdout: this.#dump(), stderr: '' };
    let key = '';
    for (let i = 0; i < words.length; i++) {
      const value = words[i + 1] ?? '';
      const peer = this.peers.get(key);
      switch (words[i]) {
        case 'listen-port':
          this.#port = Number(value);
          break;
        case 'private-key':
          this.#privateKey = input.trim();
          break;
        case 'peer':
          key = value;
          if (!this.peers.has(key)) this.peers.set(key, { endpoint: '(none)', allowed: '(none)', keepalive: 'off' });
          break;
        case 'remove':
          this.peers.delete(key);
          continue;
        case 'endpoint':
          if (peer) peer.endpoint = value;
          break;
        case 'allowed-ips':
          if (peer) peer.allowed = value;
          break;
        case 'persistent-keepalive':
          if (peer) peer.keepalive = value;
          break;
        default:
          return { code: 1, stdout: '', stderr: `Invalid argument: ${words[i] ?? ''}` };
      }
      i++;
    }
    return { code: 0, stdout: '', stderr: '' };
  }

  #dump(): string {
    const own = [this.#privateKey || '(none)', publicOf(this.#privateKey), String(this.#port), 'off'];
    const peers = [...this.peers].map(([key, { endpoint, allowed, keepalive }]) => [
      key,
      '(none)',
      endpoint,
      allowed,
      this.silent.has(key) ? '0' : HANDSHAKE_AT,
      '0',
      this.silent.has(key) ? '148' : '0',
      keepalive,
    ]);
    return [own, ...peers].map((fields) => `${fields.join('\t')}\n`).join('');
  }
}

function publicOf(privateKey: string): string {
  if (privateKey === '') return '(none)';
  const der = Buffer.concat([DER, Buffer.from(privateKey, 'base64')]);
  const { x = '' } = createPublicKey(createPrivateKey({ key: der, format: 'der', type: 'pkcs8' })).export({
    format: 'jwk',
  });
  return Buffer.from(x, 'base64url').toString('base64');
}
