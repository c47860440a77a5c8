/**
 * A deploy turns a bind-mounted folder beside the stack file into a volume. This file guesses whether such a folder
 * holds only settings or also data, since nothing records who wrote its files. Settings are managed by deploys: a
 * deploy from another checkout would replace or delete them. So if the guess is unclear, the folder counts as data.
 * Pure.
 */
import { PROGRAMS } from '../../lib/programs.js';
import { isPlaceholderFile, parseManifest } from '../../model/project/manifest.js';
import type { MountListing } from './reader.js';

const SETTINGS_NAMES = PROGRAMS.flatMap(({ settingsFile }) => settingsFile ?? []);
const SETTINGS_FILE = new RegExp(`(\\.(conf|cnf|cfg|ini|toml|env|properties)|/(${SETTINGS_NAMES.join('|')}))$`, 'i');
const SETTINGS_WORD = /(^|[^a-z])(conf|configs?|configuration|settings|etc)([^a-z]|$)/i;
/** Programs also keep their data in these formats, but hardly in a file that is mounted by itself. */
const SETTINGS_IF_SINGLE_FILE = /\.(ya?ml|xml|php|py|js|sh)$/i;
/** Programs generate these files beside their settings. */
const GENERATED_FILE = /(\.(pem|key|crt|log|pid)|\/acme\.json)$/i;
/** Programs keep their state in these formats, also in a folder that is named like settings. */
const STATE_FILE = /\.(json|csv|db|dat)$/i;

/**
 * `listing` describes what is at `path`. Its `file` is empty if that is a folder and not a single file, and its
 * `localData` lists what programs such as databases keep there. Throws the errors of `listing.read`.
 */
export function holdsOnlySettings(path: string, listing: MountListing): boolean {
  if (!listing.hasFiles || listing.localData.length > 0) return false;
  return [...parseManifest(listing.read().manifest)].every(([relativePath, entry]) => {
    if (entry.kind !== 'file' || isPlaceholderFile(relativePath)) return true;
    const name = listing.file === '' ? `${path}/${relativePath}` : path;
    if (entry.isBinary || GENERATED_FILE.test(name) || (listing.file === '' && STATE_FILE.test(name))) return false;
    return (
      SETTINGS_FILE.test(name) ||
      SETTINGS_WORD.test(path) ||
      (listing.file !== '' && SETTINGS_IF_SINGLE_FILE.test(name))
    );
  });
}
