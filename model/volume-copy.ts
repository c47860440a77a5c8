/** What the user should know after an archive was copied into a volume. */
export interface VolumeCopyResult {
  /** The archive's top-level folder, if that is not the volume's own folder. Otherwise "". */
  folder: string;
  /**
   * Set if containers started on the volume just as its data was being replaced. `users` has their names. They may
   * still use the previous data, which is in the volume named `old`.
   */
  late?: { users: string; old: string };
}
