/**
 * Parses restic's output, and classifies the cause of a failure (see doc/075_scripting.rst in restic's repository). The
 * "target" is the storage that holds the repository: S3, SFTP or a folder. The cause 'silent' means that the target did
 * not respond in time. No I/O.
 */
import type { Millis } from '../../lib/clock.js';
import { truncateToBytes } from '../../lib/truncate.js';
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { formatBytes } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { formatMillis } from '../../lib/units.js';
import type { CallProgress } from '../../model/volume/calls/calls.js';
import { SIGKILL_EXIT_CODE } from '../exec/exec.js';

/** A line of `--json` output. Fields with zero values may be missing, and restic may print other message types. */
export interface ResticLine {
  message_type?: string;
  message?: string;
  error?: { message?: string };
  item?: string;
  total_bytes?: number;
  seconds_remaining?: number;
  bytes_done?: number;
  bytes_restored?: number;
  snapshot_id?: string;
  total_bytes_processed?: number;
  data_added_packed?: number;
  num_errors?: number;
  /** These three describe an entry that `restic ls` lists. */
  name?: string;
  type?: string;
  size?: number;
}

/**
 * restic's exit codes: some source files were unreadable, the repository does not exist, it is locked, or the password
 * is wrong.
 */
const EXIT = { incomplete: 3, missing: 10, locked: 11, password: 12 };

/** Returns undefined unless the line is a JSON object. */
export function parseResticLine(line: string): ResticLine | undefined {
  if (!line.startsWith('{')) return undefined;
  try {
    return JSON.parse(line) as ResticLine;
  } catch {
    return undefined; // text that only begins like JSON
  }
}

/**
 * Returns a function that extracts the progress from the lines of one command. A backup counts its files while it
 * stores them, so its total grows, and is unknown until restic first estimates the remaining time.
 */
export function createProgressReader(command: string): (line: ResticLine | undefined) => CallProgress | undefined {
  let isTotalKnown = command !== 'backup';
  return (line) => {
    if (line?.message_type !== 'status') return undefined;
    isTotalKnown ||= Boolean(line.seconds_remaining);
    return {
      bytes: line.bytes_done ?? line.bytes_restored ?? 0,
      totalBytes: isTotalKnown ? (line.total_bytes ?? 0) : 0,
    };
  };
}

/** Returns a progress line without its times, which change even if there is no progress. */
export const withoutTimes = (line: string): string => line.replace(/^\[[\d:]+\]|"seconds_\w+":\d+,?/g, '');

/** Whether restic is version 0.18 or newer. `versionOutput` is the output of `restic version`. */
export function isSupportedResticVersion(versionOutput: string): boolean {
  const [, major = '0', minor = '0'] = /\brestic (\d+)\.(\d+)/.exec(versionOutput) ?? [];
  return Number(major) > 0 || Number(minor) >= 18;
}

/** restic's lines about a request to the target, such as "Save(<data/2fcdf7299e>) failed: …". */
const REQUEST_FAILED = /^(?<request>\w+\(.*?\)) (?:returned error, retrying after \S+|failed): (?<reason>.*)/;
const REQUEST_SUCCEEDED = /^(?<request>\w+\(.*?\)) operation successful/;
/** The request with which restic opens a repository. It has its own timeout. */
const FIRST_REQUEST = 'Stat(<config/>)';
const RESTIC_OWN_FILE = / \/(tmp|cache)\//;
const FILE_VANISHED = /: no such file or directory$/;
/** Lines that only introduce the line with the cause, or give advice for restic's own users. */
const NOISE = /^(@|signal \w+ received|Is there a repository|the `unlock` command|\/|s3:|sftp:\S)|^$/;
/**
 * What an SFTP server prints, and ssh's warnings that the server is outdated. ssh's real errors have no prefix, because
 * they go through a log file.
 */
const SERVER_NOISE = /^(subprocess ssh:|\*\* )/;
/** Precedes a holder's own words. */
export const HOLDER_STATUS = /^.*Insufficient Storage: /;
const ERROR_LINES_MAX = 20;

/** Causes that restic, ssh and the servers report only as text. The first match wins. */
const CAUSE_PATTERNS = [
  [
    'full',
    /no space left|quota exceeded|exceeded.*quota|storage.* (full|threshold)|cap exceeded|insufficient storage/i,
  ],
  ['host key', /host key verification failed/i],
  ['certificate', /x509: |failed to verify certificate/],
  [
    'denied',
    /access denied|permission denied|read-only file system|signature.* does not match|access key id|forbidden|load key|no credentials/i,
  ],
  ['silent', /timed out|timeout|not responding/i],
  [
    'unreachable',
    /connection (refused|reset|lost|closed)|no route to host|unreachable|no such host|could not resolve|dial tcp|ssh command exited|closed connection/i,
  ],
] as const;
type Cause = (typeof CAUSE_PATTERNS)[number][0];

/** Causes that a retry does not fix. */
const PERMANENT_CAUSES = new Set<Cause | undefined>(['full', 'certificate', 'denied']);

/** Ignores paths and addresses, since they can contain any word. */
function classifyCause(text: string): Cause | undefined {
  const withoutPaths = text.replace(/\S*\/\S*/g, '');
  return CAUSE_PATTERNS.find(([, pattern]) => pattern.test(withoutPaths))?.[0];
}

/** Collects what one restic command writes to its standard error, and turns that into errors for users. */
export class ResticErrorCollector {
  readonly #command: string;
  readonly #address: string;
  readonly #holderName: string | undefined;
  /** Errors about the target, or about restic itself. */
  readonly #generalErrors: string[] = [];
  /** Errors about single files of the volume or the repository. */
  readonly #fileErrors: string[] = [];
  /** The requests that restic is retrying, each with the time of its first failure and its last error. */
  readonly #failingRequests = new Map<string, { since: Millis; reason: string }>();
  #haveAllFilesVanished = true;

  /** `address` is the repository's address as users know it. `holderName` is set if a node holds it. */
  constructor(command: string, address: string, holderName?: string) {
    this.#command = command;
    this.#address = address;
    this.#holderName = holderName;
  }

  /** Whether all file errors were about files that were removed while restic read the volume. */
  get hasOnlyVanishedFiles(): boolean {
    return this.#fileErrors.length > 0 && this.#haveAllFilesVanished;
  }
  /** All collected errors, in one line. */
  get detail(): string {
    return truncateToBytes([...this.#fileErrors, ...this.#generalErrors].join('; '), limits.backup_detail_bytes_max);
  }

  /**
   * Records a line. Returns an error if further retries by restic are pointless. `retryTimeout` is how long one request
   * may keep failing.
   */
  handleLine(line: string, now: Millis, retryTimeout: Millis): SwarmError | undefined {
    const { request, reason } = (REQUEST_FAILED.exec(line) ?? REQUEST_SUCCEEDED.exec(line))?.groups ?? {};
    if (request === undefined) return void this.#record(line);
    if (reason === undefined) return void this.#failingRequests.delete(request);
    const since = this.#failingRequests.get(request)?.since ?? now;
    this.#failingRequests.set(request, { since, reason });
    const isTimedOut = now - since >= (request === FIRST_REQUEST ? limits.restic_opening_ms : retryTimeout);
    return isTimedOut || PERMANENT_CAUSES.has(classifyCause(reason))
      ? this.#createRequestError(request, reason)
      : undefined;
  }

  /** Returns the error for a command that has made no progress for `ms`. */
  createStallError(ms: Millis): SwarmError {
    const [request, last] = [...this.#failingRequests].at(-1) ?? [];
    if (request !== undefined && last) return this.#createRequestError(request, last.reason);
    return this.#createCauseError('silent', `restic has made no progress for ${formatMillis(ms)}`);
  }

  /** Returns the error for an exit code other than 0. */
  createExitError(code: number, memoryBytes: number = limits.restic_memory_bytes): SwarmError {
    const [address, command] = [this.#address, this.#command];
    if (code === EXIT.missing) return swarmError('REPOSITORY_MISSING', { address });
    if (code === EXIT.password) return swarmError('REPOSITORY_PASSWORD', { address });
    if (code === EXIT.locked)
      return swarmError('REPOSITORY_LOCKED', {
        address,
        holder: 'another restic',
        advice: 'Try again when that has ended',
      });
    if (code === EXIT.incomplete && command === 'backup')
      return swarmError('BACKUP_UNREADABLE', { detail: this.detail });
    if (code === SIGKILL_EXIT_CODE) return swarmError('RESTIC_KILLED', { command, memory: formatBytes(memoryBytes) });
    // Leave out errors about single files and about restic's own files: a full disk there is the node's disk, not the
    // target's.
    const lines = [
      ...[...this.#failingRequests.values()].map(({ reason }) => reason),
      ...this.#generalErrors.filter((line) => !RESTIC_OWN_FILE.test(line)),
    ];
    for (const [cause] of CAUSE_PATTERNS) {
      // ssh's line comes last, and is more specific than restic's.
      const line = lines.findLast((candidate) => classifyCause(candidate) === cause);
      if (line !== undefined) return this.#createCauseError(cause, line);
    }
    return swarmError('RESTIC_FAILED', { command, address, detail: this.detail || `exit code ${code}` });
  }

  #record(line: string): void {
    if (SERVER_NOISE.test(line)) return;
    const json = parseResticLine(line);
    const isFileError = json?.message_type === 'error';
    const text = cleanMessage(json ? (json.error?.message ?? json.message ?? '') : line);
    if (isFileError) this.#haveAllFilesVanished &&= FILE_VANISHED.test(text);
    const errors = isFileError ? this.#fileErrors : this.#generalErrors;
    if (!NOISE.test(text) && errors.length < ERROR_LINES_MAX && !errors.includes(text)) errors.push(text);
  }

  #createRequestError(request: string, reason: string): SwarmError {
    const [address, cause, detail] = [this.#address, classifyCause(reason), cleanMessage(reason)];
    if (cause) return this.#createCauseError(cause, detail);
    if (request.startsWith('Save(')) return swarmError('TARGET_NOT_STORING', { address, detail });
    return swarmError('RESTIC_FAILED', { command: this.#command, address, detail: `${request}: ${detail}` });
  }

  #createCauseError(cause: Cause, detail: string): SwarmError {
    const params = { address: this.#address, detail: detail.replace(/\.$/, '') };
    if (cause === 'full' && this.#holderName !== undefined)
      return swarmError('HOLDER_FULL', { node: this.#holderName, detail: params.detail.replace(HOLDER_STATUS, '') });
    if (cause === 'host key' || cause === 'certificate')
      return swarmError('TARGET_UNTRUSTED', { ...params, proof: cause });
    const codes = {
      full: 'TARGET_FULL',
      denied: 'TARGET_DENIED',
      silent: 'TARGET_SILENT',
      unreachable: 'TARGET_UNREACHABLE',
    } as const;
    return swarmError(codes[cause], params);
  }
}

/** Returns a message without its prefix, and without the stack trace that may follow it. */
function cleanMessage(text: string): string {
  const [first = ''] = text.trim().split('\n');
  return truncateToBytes(
    first
      .replace(/^Fatal: /, '')
      .replace(/\p{Cc}/gu, ' ')
      .trim(),
    limits.backup_detail_bytes_max,
  );
}
