// The commit of each release that has the autopilot, oldest first. `npm run release:make` adds a line.
export const releases = {
  "0.2.0": "141207b599260fa5b370ce0d28af6879c47d1f74",
  "0.3.0": "c63661a3d23e2ed04ed5706d689c6c62939513dc",
  "0.4.0": "6a72aba465d4aa487b98aeb12cd3d0d438929741",
  "0.5.0": "58211df59416ca2803437d1157a1a2b509ce3f26",
  "0.6.0": "31e9680fe23edf4260d9ea81d311ff6de97d0797",
  "0.7.0": "020fadf307e5016aa366ff350218d4ac40ec1b67",
  "0.8.0": "18680a7f5499ebd368dc9acf62b57cb1e2bd38d7",
  "0.9.0": "89e309b6b22e9193e54789286c16150465f8f765",
  "0.10.0": "2fc961e1cc54689cc1e8b76f50c19e3ffa39cc68",
  "0.11.0": "17e6231fe73bc1a03c6a22fd0356c841455c9d0e",
  "0.12.0": "46dcc5b7206eaf2ad36b25c63f3a06fcd826beb2",
};

export const lastRelease = Object.values(releases).at(-1)!;

/** A version also names the folder with its fixtures. */
export const lastVersion = Object.keys(releases).at(-1)!;
