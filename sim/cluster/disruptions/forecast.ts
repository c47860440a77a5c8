/** What the user has been told about the present action. */

export class ActionForecast {
  /** Several members may stop at once, if that is announced: for a backup or a restore, by force, or with their host. */
  mayStopMembers = false;
  #commands: string[] = [];
  #text = '';

  /** The names of the services that will be down. */
  get services(): string[] {
    return [...this.#text.matchAll(/^Downtime: (\S+) /gm)].map(([, name = '']) => name);
  }

  /** Call it when an action has ended, since what that has announced no longer counts. */
  reset(): void {
    this.mayStopMembers = false;
    this.#commands = [];
    this.#text = '';
  }
  noteCommand(line: string): void {
    this.#commands.push(line);
  }
  noteOutput(text: string): void {
    this.#text += text;
  }
  describe(): string {
    return `The user ran ${this.#commands.map((line) => `"swarm ${line}"`).join(', ')}, and read:\n${this.#text}`;
  }
}
