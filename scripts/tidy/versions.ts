import { isBuildTooOld, LAST_RELEASE, VERSION } from '../../lib/version.js';
import { isForTests, isGenerated, type Finding, type ProjectFile } from './project.js';

const LEVEL = /\b(?:\w+_LEVEL(?:: \w+)? =|level:) (\d+)/g;
/** A version with three numbers, or with two after a word that says so. */
const NAMED_VERSION =
  /(?<![\w.:/@-])0\.\d+\.\d+(?!\.?\d)|(?<=\b(?:before|since|until|than|version|release|swarm-ts|defaults of) )0\.\d\d\b(?!\.\d|%| m?s\b)/gi;
const NAMED_LEVEL = /\bfeature level (\d+)/gi;
/** Programs whose versions look like ours. A line that names one is about theirs. */
const OTHER_PROGRAMS = /restic|buildx|buildkit|\bnft|semver|uncloud/i;

const SOURCE = /\.(tsx?|proto|sh)$/;
/** Migrations know earlier versions, and tests and benchmarks begin with them. */
const MAY_NAME_VERSIONS = /(^|\/)migrations?(\/|\.ts$)|^(e2e|bench|sim|history)\//;

/** The one page for the steps that an earlier swarm still needs. */
const UPGRADE_NOTES = 'docs/reference/upgrade-notes.md';

/** Checks that the code names no version before the last release, and that pages name none before this one. */
export function checkVersions(files: readonly ProjectFile[]): Finding[] {
  return files.flatMap(({ path, text }) => {
    if (!isChecked(path)) return [];
    const check = path.endsWith('.md') ? checkPageLine : checkSourceLine;
    return text
      .split('\n')
      .flatMap((line, index) => check(path, line).map((message) => ({ path, line: index + 1, message })));
  });
}

function isChecked(path: string): boolean {
  if (path.endsWith('.md')) return path !== UPGRADE_NOTES;
  return SOURCE.test(path) && !isForTests(path) && !isGenerated(path) && !MAY_NAME_VERSIONS.test(path);
}

/** The changelog is for users of the last release, so it alone may name that. */
function checkPageLine(path: string, line: string): string[] {
  const isEarlier = path === 'CHANGELOG.md' ? isBuildTooOld : isBeforeThisVersion;
  return listVersions(line)
    .filter((version) => isEarlier(version))
    .map(
      (version) =>
        `names the earlier version ${version}: describe today's product, or move the step to ${UPGRADE_NOTES}`,
    );
}

const checkSourceLine = (path: string, line: string): string[] => [
  ...listOutlivedLevels(path, line),
  ...listEarlierVersions(line),
];

const getMinor = (version: string): number => Number(version.split('.')[1]);
const isBeforeThisVersion = (version: string): boolean =>
  !VERSION.startsWith('0.') || getMinor(version) < getMinor(VERSION);
const listVersions = (line: string): string[] => (OTHER_PROGRAMS.test(line) ? [] : (line.match(NAMED_VERSION) ?? []));

function listOutlivedLevels(path: string, line: string): string[] {
  if (!path.startsWith('model/features/')) return [];
  return [...line.matchAll(LEVEL)]
    .filter(([, level]) => Number(level) <= LAST_RELEASE.level)
    .map(([, level]) => `every peer has level ${level}: delete this gate or row, and the code for lower levels`);
}

function listEarlierVersions(line: string): string[] {
  if (OTHER_PROGRAMS.test(line)) return [];
  const versions = listVersions(line).filter((version) => isBuildTooOld(version));
  const levels = [...line.matchAll(NAMED_LEVEL)].filter(([, level]) => Number(level) < LAST_RELEASE.level);
  return [...versions, ...levels.map(([text]) => text)].map(
    (version) => `names ${version}, which is refused: delete the code for it, or move it into a migration`,
  );
}
