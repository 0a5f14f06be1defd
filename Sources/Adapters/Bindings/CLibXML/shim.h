#pragma once
#include <libxml/xmlversion.h>
// Keeps out the system's ICU headers. They conflict with Foundation's copy of ICU wherever the compiler loads both
// modules, as it may for `@testable import`. Only the layout of `xmlCharEncodingHandler`, which is not used, differs.
#undef LIBXML_ICU_ENABLED
#include <libxml/HTMLparser.h>
