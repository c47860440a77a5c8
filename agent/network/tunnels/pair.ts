/**
 * Decides whether this node and a peer (a "pair") use their WireGuard tunnel or plain VXLAN, while the swarm encrypts
 * all networks. Both sides decide alone, from the same handshake. Pure.
 *
 *     new ─────────────── handshake ────────────────► encrypted
 *      └─ no handshake ─► plain ─ handshake ─► switching ─┘
 */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { EncryptionMode, EncryptionState } from '../../../model/network/encryption.js';

/**
 * Only a `plain` pair sends plain VXLAN, so a `new` pair leaks nothing while it waits. A `switching` pair still accepts
 * plain VXLAN, because the peer may notice the handshake later.
 */
export const PAIR_STAGES = ['new', 'plain', 'switching', 'encrypted'] as const;
export type PairStage = (typeof PAIR_STAGES)[number];

export const hasHadTunnel = (stage: PairStage): boolean => stage === 'switching' || stage === 'encrypted';

export interface PairStageInput {
  /** The swarm's encryption setting. `on` lets a pair fall back to plain VXLAN, and `required` does not. */
  mode: Exclude<EncryptionMode, 'off'>;
  /** Whether each node's end of the tunnel is `ready`, not set up yet (`idle`), or cannot be set up (`unable`). */
  states: readonly [own: EncryptionState, peer: EncryptionState];
  /** Whether the peer responds in the tunnel. */
  isConnected: boolean;
  /** For how long neither the stage nor the states have changed. */
  age: Millis;
}

export function computeNextStage(stage: PairStage, { mode, states, isConnected, age }: PairStageInput): PairStage {
  if (stage === 'encrypted') return stage;
  if (stage === 'switching') return age >= limits.tunnel_switch_ms ? 'encrypted' : stage;
  const areReady = states.every((state) => state === 'ready');
  if (areReady && isConnected) return stage === 'plain' ? 'switching' : 'encrypted';
  if (mode === 'required') return 'new';
  return states.includes('unable') || (areReady && age >= limits.tunnel_handshake_ms) ? 'plain' : stage;
}
