/** The page of a release on the forge. Pure. */

export const formatReleaseTag = (version: string): string => `v${version}`;

/** `repository`: its URL. */
export const buildDownloadsUrl = (repository: string, version: string): string =>
  `${repository}/releases/download/${formatReleaseTag(version)}`;

export function buildReleaseNotes(changelog: string, version: string, repository: string): string {
  const section = changelog.split(`\n## ${version}\n`)[1]?.split('\n## ')[0]?.trim();
  if (!section) throw new Error(`CHANGELOG.md has no section "${version}"`);
  const notes = `\`\`\`sh
curl -fsSL ${buildDownloadsUrl(repository, version)}/install.sh | sh
\`\`\`

See [other ways to install, and how to verify a release](docs/guides/install.md#install-the-program).

${unwrapped(section)}
`;
  return notes.replace(
    /\]\((?!\w+:)(#?)/g,
    (_, hash: string) => `](${repository}/blob/${formatReleaseTag(version)}/${hash && 'CHANGELOG.md#'}`,
  );
}

/** The forge would show each line end of a list item. */
const unwrapped = (markdown: string): string => markdown.replace(/(?<=\S)\n +(?=\S)(?!- )/g, ' ');
