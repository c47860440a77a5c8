/** The earlier forms of the second line of a managers' backup. The file cannot be rewritten, since it is the user's. */

/** The first backups did not count their secrets and configs. */
export const migrateBackupHeader = <Header extends { contents: object }>(header: Header): Header => ({
  ...header,
  contents: { secrets: 0, configs: 0, ...header.contents },
});
