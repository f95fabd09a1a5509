package main

import (
	"bytes"
	"fmt"
	"strings"
	"time"

	cdx "github.com/CycloneDX/cyclonedx-go"
	"github.com/google/uuid"
)

const noticesFile = "THIRD_PARTY_NOTICES.txt"

const noticesIntroduction = `The files of Muster %s contain the works below, under the licenses that follow the list.

The Go modules are unmodified. To get the source of one, which MPL-2.0 entitles you to, run "go mod download
NAME@VERSION". Only the container image has Mozilla's root certificates. Their source is the module
golang.org/x/crypto/x509roots/fallback, at the version given for them.

`

// notices returns the license and notice files of all components, each distinct text once.
func (r *release) notices() []byte {
	list := fmt.Appendf(nil, noticesIntroduction, r.version)
	var texts []string
	owners := map[string]string{}
	for _, c := range r.components {
		list = fmt.Appendf(list, "  %s %s (%s)\n", c.name, c.version, c.license)
		for _, f := range c.notices {
			text := strings.Trim(strings.ReplaceAll(string(f.text), "\r\n", "\n"), "\n")
			if owners[text] == "" {
				texts = append(texts, text)
			}
			owners[text] += fmt.Sprintf("%s %s: %s\n", c.name, c.version, f.name)
		}
	}
	rule := strings.Repeat("=", 80)
	for _, text := range texts {
		list = fmt.Appendf(list, "\n%s\n%s%s\n\n%s\n", rule, owners[text], rule, text)
	}
	return list
}

// sbom returns the software bill of materials of the whole release, in CycloneDX.
func (r *release) sbom() ([]byte, error) {
	describe := func(c component, kind cdx.ComponentType) cdx.Component {
		url := "pkg:" + c.kind + "/" + strings.ReplaceAll(c.name, "@", "%40") + "@" +
			strings.ReplaceAll(c.version, "+", "%2B")
		return cdx.Component{BOMRef: url, PackageURL: url, Type: kind, Name: c.name, Version: c.version,
			Licenses: &cdx.Licenses{{Expression: c.license}}}
	}
	muster := describe(component{kind: "generic", name: "muster", version: r.version, license: "Apache-2.0"},
		cdx.ComponentTypeApplication)
	var components []cdx.Component
	var references []string
	for _, c := range r.components {
		kind := cdx.ComponentTypeLibrary
		if c.kind == "generic" {
			kind = cdx.ComponentTypeData
		}
		described := describe(c, kind)
		components, references = append(components, described), append(references, described.BOMRef)
	}
	bom := cdx.NewBOM()
	bom.SerialNumber = uuid.NewSHA1(uuid.NameSpaceURL, fmt.Append(nil, muster.BOMRef, r.at.Unix(), references)).URN()
	bom.Metadata = &cdx.Metadata{Timestamp: r.at.Format(time.RFC3339), Component: &muster}
	bom.Components = &components
	bom.Dependencies = &[]cdx.Dependency{{Ref: muster.BOMRef, Dependencies: &references}}
	var b bytes.Buffer
	// More scanners read 1.6 than the newest version.
	err := cdx.NewBOMEncoder(&b, cdx.BOMFileFormatJSON).SetPretty(true).EncodeVersion(bom, cdx.SpecVersion1_6)
	return b.Bytes(), err
}
