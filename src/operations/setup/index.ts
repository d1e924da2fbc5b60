// operations/setup: writes the files of the production setup on the operator's workstation, and installs them
// on a machine. The files are the plain ones of deploy/production, so a setup that was made by hand works
// too. No CA, password or backup key is ever overwritten, and an interrupted command can be run again.
export { issueUser, listCertificates, renewCertificates } from "./certificates.ts";
export { initSetup } from "./init.ts";
export { planInstall } from "./install.ts";
export { nextRotationStep, rotateCa, rotationSteps } from "./rotate-ca.ts";
export { SetupFolder } from "./setup-folder.ts";
