/** A renamed page leaves a stub with the title "Moved" and one link. Returns that link, or undefined for other pages. */
export const movedTo = (markdown: string): string | undefined =>
  /^# Moved\n[^[]*\[[^\]]+\]\(([^)\s]+)\)[^[]*$/.exec(markdown)?.[1];
