/**
 * Compresses ("packs") the network records that a manager streams to agents: the endpoints of tasks, and the peer
 * nodes. The format is in proto/packed-records.ts.
 *
 * A value that many records share, such as a node id, is a "word" in a dictionary. It is sent once in an agent's
 * session, and then referred to by number. Each version of a record is packed once for all sessions. Related records,
 * such as those of one network, lie side by side in a buffer (a "page"), so a session can send a few long byte ranges
 * without copying them.
 */
import { limits } from '../../../../lib/limits.js';
import { RecordPacker, type PackedRecord, type DictionaryWord } from '../../../../proto/packed-records.js';
import type { ProjectedRecord } from './records.js';

/**
 * The size of a buffer for packed records. A page stays in memory while any of its records is in use, and each network
 * has a page.
 */
const PAGE_BYTES = 2048;

interface PageRange {
  page: Buffer;
  start: number;
  end: number;
}
interface StoredItem extends PageRange {
  words: readonly DictionaryWord[];
}

/** Stores related packed records, such as those of one network, side by side in pages. */
export class PackedPages {
  #page = Buffer.alloc(0);
  #used = 0;

  append({ words, item }: PackedRecord): StoredItem {
    if (this.#used + item.length > this.#page.length) {
      this.#page = Buffer.alloc(Math.max(PAGE_BYTES, item.length));
      this.#used = 0;
    }
    const start = this.#used;
    this.#page.set(item, start);
    this.#used += item.length;
    return { words, page: this.#page, start, end: this.#used };
  }
}

/** One version of a network record, with its cached packed form. */
export interface PackableRecord {
  readonly record: ProjectedRecord;
  /**
   * The number of the dictionary that `packed` uses. A reference to the dictionary would keep all its words in memory.
   */
  dictionaryNumber: number | undefined;
  /** Undefined if the record cannot be packed. */
  packed: StoredItem | undefined;
}

function packRecord(packer: RecordPacker, { kind, value }: ProjectedRecord): PackedRecord | undefined {
  if (kind === 'endpoints') return packer.packEndpoint(value);
  return kind === 'peers' ? packer.packPeer(value) : undefined;
}

/** Assigns a number to each word. `number` identifies the dictionary itself. */
interface PackingDictionary {
  readonly number: number;
  readonly packer: RecordPacker;
}

/**
 * The dictionary that all sessions of a manager share. Words of removed services and nodes stay until the dictionary is
 * full, and is replaced by an empty one.
 */
export class SharedPackingDictionary {
  readonly #wordsMax: number;
  #dictionary: PackingDictionary = { number: 0, packer: new RecordPacker() };

  constructor(wordsMax: number = limits.packed_words_max) {
    this.#wordsMax = wordsMax;
  }

  get dictionary(): PackingDictionary {
    const { number, packer } = this.#dictionary;
    if (packer.size >= this.#wordsMax) this.#dictionary = { number: number + 1, packer: new RecordPacker() };
    return this.#dictionary;
  }
}

/** Packs the records of one session. */
export class SessionPacker {
  readonly #sharedDictionary: SharedPackingDictionary;
  #dictionary: number | undefined;
  /** Indexed by a word's number: 1 if the word was sent to the agent. */
  #sentWords = new Uint8Array();
  readonly #items: Uint8Array[] = [];
  /** The bytes that follow `#items`. The range grows as long as each added record is adjacent to it in memory. */
  #openRange: PageRange | undefined;

  constructor(packing: SharedPackingDictionary) {
    this.#sharedDictionary = packing;
  }

  /** Adds the record, preceded by the words that the agent lacks. Returns false if the record cannot be packed. */
  add(version: PackableRecord, pages: PackedPages): boolean {
    const { number: dictionary, packer } = this.#sharedDictionary.dictionary;
    if (dictionary !== this.#dictionary) {
      this.#endRange(); // its records use the old dictionary's words
      this.#sentWords.fill(0);
      this.#dictionary = dictionary;
    }
    if (version.dictionaryNumber !== dictionary) {
      const packed = packRecord(packer, version.record);
      version.dictionaryNumber = dictionary;
      version.packed = packed && pages.append(packed);
    }
    if (!version.packed) return false;
    const { words, page, start, end } = version.packed;
    for (const word of words) if (this.#markWordSent(word.number)) this.#items.push(word.definition);
    if (this.#openRange?.page === page && this.#openRange.end === start) this.#openRange.end = end;
    else {
      this.#endRange();
      this.#openRange = { page, start, end };
    }
    return true;
  }
  /**
   * Returns the bytes that were added since the last call. Each piece consists of whole records or word definitions.
   */
  take(): Uint8Array[] {
    this.#endRange();
    return this.#items.splice(0);
  }

  #endRange(): void {
    if (this.#openRange) this.#items.push(this.#openRange.page.subarray(this.#openRange.start, this.#openRange.end));
    this.#openRange = undefined;
  }
  /** Returns false if the word was sent before. */
  #markWordSent(number: number): boolean {
    const sentWords = this.#sentWords;
    if (sentWords[number] === 1) return false;
    if (number >= sentWords.length) {
      this.#sentWords = new Uint8Array(2 * (number + 1));
      this.#sentWords.set(sentWords);
    }
    this.#sentWords[number] = 1;
    return true;
  }
}
