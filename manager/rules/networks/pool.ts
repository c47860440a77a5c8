import { must } from '../../../lib/assert.js';
import {
  getAddressBits,
  toIpBlock,
  formatIpAddress,
  parseIpAddress,
  parseBlock,
  parseCidr,
  countBlockAddresses,
  type IpBlock,
} from '../../../lib/ip.js';
import type { IpamConfig } from '../../../proto/types.js';

/** Limit on the addresses of an IPv6 subnet: more are never needed, and this many offsets fit into a `number`. */
const OFFSETS_MAX = 2 ** 32;
// In an attachable network, each node gets a range of addresses for its standalone containers: 1/32 of the subnet (5
// more prefix bits). A range is at least a /29, so that an engine can start several containers at once, and at most a
// /26, since an engine needs no more.
const RANGE_BITS = 5;
const RANGE_PREFIX_MIN = 26;
const RANGE_PREFIX_MAX = 29;

/**
 * Tracks which addresses of one subnet of a network are assigned. Addresses are represented as offsets from the start
 * of the subnet, or of the `ip_range` if the user has set one. The gateway, the first address and (with IPv4) the last
 * address of the subnet are never assigned.
 */
export class SubnetAddressPool {
  readonly #subnet: IpBlock;
  readonly #origin: bigint;
  readonly #end: number;
  readonly #reserved: ReadonlySet<number>;
  /**
   * The offset at which the upper part of the pool begins, from which nodes' ranges are allocated. Single addresses
   * come from below it while any are free.
   */
  readonly #nodeRangesStart: number;
  readonly #rangePrefix: number;
  /** How many objects use each address: one, unless there is an error. */
  readonly #useCounts = new Map<number, number>();
  #used = 0;
  /** The address that was assigned last. */
  #cursor = -1;
  /** Number of addresses in a node's range, or 0 if there are no ranges. */
  readonly rangeSize: number;
  /** Number of addresses that can be assigned. */
  readonly total: number;

  /** `config` must be complete, as in a network's stored state. */
  constructor(config: IpamConfig, isAttachable: boolean) {
    this.#subnet = must(parseBlock(config.subnet), 'a subnet');
    const range = config.ip_range === '' ? this.#subnet : toIpBlock(must(parseCidr(config.ip_range), 'a range'));
    this.#origin = range.base;
    const size = Number(countBlockAddresses(range));
    this.#end = Math.min(size, OFFSETS_MAX);
    const gateway = must(parseIpAddress(config.gateway), 'a gateway');
    const unassignable = [this.#subnet.base, gateway.value];
    if (this.#subnet.family === 4) unassignable.push(this.#subnet.base + countBlockAddresses(this.#subnet) - 1n);
    this.#reserved = new Set(
      unassignable.map((value) => Number(value - this.#origin)).filter((at) => this.#isInside(at)),
    );
    this.total = this.#end - this.#reserved.size;
    this.#rangePrefix = Math.min(RANGE_PREFIX_MAX, Math.max(RANGE_PREFIX_MIN, range.prefix + RANGE_BITS));
    const hasRanges = isAttachable && this.#subnet.family === 4;
    this.rangeSize = hasRanges ? 2 ** (32 - this.#rangePrefix) : 0;
    this.#nodeRangesStart = this.#end - (hasRanges ? Math.floor(size / 2 / this.rangeSize) * this.rangeSize : 0);
  }
  /** Number of addresses that are assigned, or part of a node's range. */
  get used(): number {
    return this.#used;
  }
  /** Whether this address may be assigned. */
  isAssignable(offset: number): boolean {
    return this.#isInside(offset) && !this.#reserved.has(offset);
  }

  /**
   * Records that one more or one fewer object uses an address ("10.0.1.5/24"), or a node's whole range
   * ("10.0.1.240/29").
   */
  adjustUsage(cidr: string, sign: 1 | -1): void {
    const { first, size } = this.#parseOffsets(cidr);
    for (let offset = first; offset < first + size; offset++) this.#adjustUseCount(offset, sign);
  }
  /** Makes the next search begin after this address. Does nothing for a node's range. */
  continueAfter(cidr: string): void {
    const { first, size } = this.#parseOffsets(cidr);
    if (size === 1) this.#cursor = first;
  }
  /**
   * Yields the free addresses, beginning after the one that was assigned last and wrapping around. So a freed address
   * is reused as late as possible.
   */
  *listFreeOffsets(): Generator<number, undefined> {
    yield* this.#listFreeBetween(0, this.#nodeRangesStart);
    yield* this.#listFreeBetween(this.#nodeRangesStart, this.#end);
  }
  /** Returns the first address of the uppermost range without any assigned address. */
  findFreeRange(isTaken: (offset: number) => boolean): number | undefined {
    const size = this.rangeSize;
    for (let first = this.#end - size; size > 0 && first >= this.#nodeRangesStart; first -= size) {
      let isFree = true;
      for (let offset = first; offset < first + size && isFree; offset++)
        isFree = !this.#useCounts.has(offset) && !isTaken(offset);
      if (isFree) return first;
    }
    return undefined;
  }
  formatAddress(offset: number): string {
    return `${this.#formatIp(offset)}/${this.#subnet.prefix}`;
  }
  formatRange(offset: number): string {
    return `${this.#formatIp(offset)}/${this.#rangePrefix}`;
  }

  #isInside(offset: number): boolean {
    return offset >= 0 && offset < this.#end;
  }
  /** Converts an address or range to offsets. The size is 0 for an address of the other IP family. */
  #parseOffsets(cidr: string): { first: number; size: number } {
    const parsed = parseCidr(cidr);
    if (parsed?.address.family !== this.#subnet.family) return { first: 0, size: 0 };
    const { address, prefix } = parsed;
    const size = prefix === this.#subnet.prefix ? 1 : 2 ** (getAddressBits(address.family) - prefix);
    return { first: Number(address.value - this.#origin), size };
  }
  *#listFreeBetween(from: number, to: number): Generator<number, undefined> {
    const start = this.#cursor >= from && this.#cursor < to ? this.#cursor + 1 : from;
    for (const [first, end] of [
      [start, to],
      [from, start],
    ] as const)
      for (let offset = first; offset < end; offset++)
        if (!this.#useCounts.has(offset) && !this.#reserved.has(offset)) yield offset;
  }
  #adjustUseCount(offset: number, sign: 1 | -1): void {
    const before = this.#useCounts.get(offset) ?? 0;
    const after = before + sign;
    if (after === 0) this.#useCounts.delete(offset);
    else this.#useCounts.set(offset, after);
    if (this.isAssignable(offset)) this.#used += Number(after > 0) - Number(before > 0);
  }
  #formatIp(offset: number): string {
    return formatIpAddress({ family: this.#subnet.family, value: this.#origin + BigInt(offset) });
  }
}
