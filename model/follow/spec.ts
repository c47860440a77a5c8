/** Validates the settings of a stack that follows a git branch. */
import { posix } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatDuration } from '../../lib/units.js';
import type { FollowSpec } from '../../proto/types.js';
import { validateGrantScope } from '../access/grants.js';
import { parseGitRemote } from './remote.js';
import { normalizeWebUrl } from './web-address.js';

export const DEFAULT_BRANCH = 'main';
const NANOS_PER_MILLI = 1e6;
/** How the command spells the interval 0, with which polls adapt to activity. */
export const ADAPTIVE_INTERVAL = 'auto';

export const formatPollInterval = ({ interval }: FollowSpec): string =>
  interval === 0 ? ADAPTIVE_INTERVAL : formatDuration(interval);

const createFieldError = (field: string, value: string, expected: string): Error =>
  swarmError('INVALID_FIELD', { field, value: value.slice(0, 200), expected });

/** Returns the settings with their defaults, and with paths in one spelling. Throws INVALID_FIELD or USAGE. */
export function normalizeFollowSpec(stack: string, spec: FollowSpec): FollowSpec {
  const url = spec.url.trim().replace(/^\w+:\/\//, (scheme) => scheme.toLowerCase());
  parseGitRemote(url);
  validateGrantScope({ role: spec.role, stacks: spec.role === 'deploy' ? [stack] : [], shared: spec.shared });
  if (spec.ca_certificate !== '' && !spec.ca_certificate.includes('-----BEGIN CERTIFICATE-----'))
    throw swarmError('USAGE', { why: 'the certificate authority must be a certificate in PEM format' });
  const folder = normalizePath('folder', '', spec.folder.trim()).replace(/^\.$/, '');
  return {
    ...spec,
    url,
    web_url: normalizeWebUrl({ url, web_url: spec.web_url }),
    branch: normalizeBranch(spec.branch),
    folder,
    compose_files: spec.compose_files.map((path) => normalizePath('Compose file', folder, path)),
    env_files: spec.env_files.map((path) => normalizePath('env file', folder, path)),
    interval: checkInterval(spec.interval),
  };
}

/** The rules are those of git-check-ref-format(1). */
function normalizeBranch(text: string): string {
  const branch = text.trim().replace(/^refs\/heads\//, '') || DEFAULT_BRANCH;
  if (/[\p{Cc} ~^:?*[\\]|\.\.|@\{|\/\/|^[/-]|[/.]$|(^|\/)\.|\.lock(\/|$)/u.test(branch))
    throw createFieldError('branch', branch, 'the name of a git branch');
  return branch;
}

/** `base` is the folder of the repository at which the path starts. */
function normalizePath(field: string, base: string, text: string): string {
  const path = posix.normalize(text.replaceAll('\\', '/')).replace(/(?<=.)\/$/, '');
  if (posix.isAbsolute(path) || /^\.\.(\/|$)/.test(posix.join(base, path)) || /^-$|\p{Cc}/u.test(path))
    throw createFieldError(field, text, 'a relative path within the repository');
  return path;
}

function checkInterval(interval: number): number {
  const [min, max] = [limits.follow_interval_ms_min * NANOS_PER_MILLI, limits.follow_interval_ms_max * NANOS_PER_MILLI];
  if (interval === 0 || (interval >= min && interval <= max)) return interval;
  throw createFieldError('interval', formatDuration(interval), `${formatDuration(min)} to ${formatDuration(max)}`);
}
