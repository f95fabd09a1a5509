// Starts Debian's browsers. Each driver is named by its path, because Selenium would otherwise download one.
import { Capabilities, WebDriver } from "selenium-webdriver";
import firefox from "selenium-webdriver/firefox.js";
import http from "selenium-webdriver/http/index.js";
import remote from "selenium-webdriver/remote/index.js";
import { pathOf } from "../build/project.js";

/** No telemetry and no update checks. The tests use only IP addresses, so Firefox needs no DNS either. */
const FIREFOX_PREFERENCES = {
  "app.normandy.enabled": false,
  "app.update.disabledForTesting": true,
  "datareporting.healthreport.uploadEnabled": false,
  "datareporting.policy.dataSubmissionEnabled": false,
  "datareporting.usage.uploadEnabled": false,
  "dom.push.connection.enabled": false,
  "extensions.systemAddon.update.enabled": false,
  "extensions.update.enabled": false,
  "media.gmp-manager.updateEnabled": false,
  "network.captive-portal-service.enabled": false,
  "network.connectivity-service.enabled": false,
  "network.dns.disabled": true,
  "network.proxy.type": 0,
  "services.settings.server": "data:,#remote-settings-dummy/v1",
};

async function startFirefox(): Promise<WebDriver> {
  const options = new firefox.Options();
  options.setBinary("/usr/bin/firefox-esr");
  for (const [name, value] of Object.entries(FIREFOX_PREFERENCES)) options.setPreference(name, value);
  const service = new firefox.ServiceBuilder(pathOf("../../bin/geckodriver/bin/geckodriver"));
  // Without this variable, a release build ignores services.settings.server.
  service.setEnvironment({ ...process.env, MOZ_REMOTE_SETTINGS_DEVTOOLS: "1" });
  return firefox.Driver.createSession(options, service.build());
}

/** WebKitGTK has no headless mode, so the tests run under Xvfb. */
async function startWebKit(): Promise<WebDriver> {
  const service = new remote.DriverService.Builder("/usr/bin/WebKitWebDriver").setHostname("127.0.0.1").build();
  const executor = new http.Executor(new http.HttpClient(await service.start()));
  return WebDriver.createSession(executor, new Capabilities(), () => service.kill());
}

export const ENGINES = { Firefox: startFirefox, WebKitGTK: startWebKit };
