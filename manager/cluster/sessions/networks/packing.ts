/** Packs each version of a record once, and knows which words each agent has (proto/packed-records.ts). */
import { limits } from '../../../../lib/limits.js';
import { Packer, type PackedRecord } from '../../../../proto/packed-records.js';
import type { ProjectedRecord } from './records.js';

/** One numbering of words, and the records that are packed with it. */
class Edition {
  readonly packer = new Packer();
  readonly #records = new WeakMap<ProjectedRecord, PackedRecord | undefined>();

  packed(record: ProjectedRecord): PackedRecord | undefined {
    const known = this.#records.get(record);
    if (known || this.#records.has(record)) return known;
    const packed = this.#pack(record);
    this.#records.set(record, packed);
    return packed;
  }
  #pack({ kind, value }: ProjectedRecord): PackedRecord | undefined {
    if (kind === 'endpoints') return this.packer.endpoint(value);
    return kind === 'peers' ? this.packer.peer(value) : undefined;
  }
}

/** What the sessions of a manager share. Words of removed services and nodes stay until the numbering begins again. */
export class Packing {
  readonly #wordsMax: number;
  #edition = new Edition();

  constructor(wordsMax: number = limits.packed_words_max) {
    this.#wordsMax = wordsMax;
  }

  get edition(): Edition {
    if (this.#edition.packer.size >= this.#wordsMax) this.#edition = new Edition();
    return this.#edition;
  }
}

/** Packs the records of one session. */
export class SessionPacker {
  readonly #packing: Packing;
  #edition: Edition | undefined;
  /** By the number of a word: 1 if the agent has it. */
  #told = new Uint8Array();

  constructor(packing: Packing) {
    this.#packing = packing;
  }

  /** Adds the record to `items`, after the words that the agent lacks. Returns false if it cannot be packed. */
  add(record: ProjectedRecord, items: Uint8Array[]): boolean {
    const { edition } = this.#packing;
    if (edition !== this.#edition) this.#told.fill(0);
    this.#edition = edition;
    const packed = edition.packed(record);
    if (!packed) return false;
    for (const { number, definition } of packed.words) if (this.#learns(number)) items.push(definition);
    items.push(packed.item);
    return true;
  }

  /** Returns false if the agent has the word already. */
  #learns(number: number): boolean {
    const told = this.#told;
    if (told[number] === 1) return false;
    if (number >= told.length) {
      this.#told = new Uint8Array(2 * (number + 1));
      this.#told.set(told);
    }
    this.#told[number] = 1;
    return true;
  }
}
