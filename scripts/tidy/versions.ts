import { isBuildTooOld, LAST_RELEASE } from '../../lib/version.js';
import { isForTests, isGenerated, type Finding, type ProjectFile } from './project.js';

const LEVEL = /\b(?:\w+_LEVEL(?:: \w+)? =|level:) (\d+)/g;
/** A version with three numbers, or with two after a word that says so. */
const VERSION =
  /(?<![\w.:/@-])0\.\d+\.\d+(?!\.?\d)|(?<=\b(?:before|since|until|than|version|release|swarm-ts|defaults of) )0\.\d\d\b(?!\.\d)/gi;
const NAMED_LEVEL = /\bfeature level (\d+)/gi;
/** Programs whose versions look like ours. A line that names one is about theirs. */
const OTHER_PROGRAMS = /restic|buildx|buildkit|\bnft|semver/i;

const SOURCE = /\.(tsx?|proto|sh)$/;
/** Migrations know earlier versions, and tests and benchmarks begin with them. */
const MAY_NAME_VERSIONS = /(^|\/)migrations?(\/|\.ts$)|^(e2e|bench|sim|history)\//;

/** Checks that nothing is left of the versions before the last release. */
export function checkVersions(files: readonly ProjectFile[]): Finding[] {
  const findings: Finding[] = [];
  for (const { path, text } of files) {
    if (!SOURCE.test(path) || isForTests(path) || isGenerated(path) || MAY_NAME_VERSIONS.test(path)) continue;
    for (const [index, line] of text.split('\n').entries())
      for (const message of [...listOutlivedLevels(path, line), ...listEarlierVersions(line)])
        findings.push({ path, line: index + 1, message });
  }
  return findings;
}

function listOutlivedLevels(path: string, line: string): string[] {
  if (!path.startsWith('model/features/')) return [];
  return [...line.matchAll(LEVEL)]
    .filter(([, level]) => Number(level) <= LAST_RELEASE.level)
    .map(([, level]) => `every peer has level ${level}: delete this gate or row, and the code for lower levels`);
}

function listEarlierVersions(line: string): string[] {
  if (OTHER_PROGRAMS.test(line)) return [];
  const versions = (line.match(VERSION) ?? []).filter((version) => isBuildTooOld(version));
  const levels = [...line.matchAll(NAMED_LEVEL)].filter(([, level]) => Number(level) < LAST_RELEASE.level);
  return [...versions, ...levels.map(([text]) => text)].map(
    (version) => `names ${version}, which is refused: delete the code for it, or move it into a migration`,
  );
}
